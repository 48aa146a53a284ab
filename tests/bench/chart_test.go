//go:build linux

package bench

import (
	"cmp"
	"fmt"
	"html"
	"strings"
)

// chartFrame has an opaque background, so that the text is readable on a dark page too.
const chartFrame = `<svg xmlns="http://www.w3.org/2000/svg" width="720" height="%d" viewBox="0 0 720 %[1]d"
 font-family="sans-serif" font-size="12" fill="#1f2328">
<title>The C daemon and corosync-go</title>
<rect width="720" height="%[1]d" rx="8" fill="#fff"/>
%s</svg>
`

// chart draws a pair of bars for each row. The units differ, so each pair has its own scale, which starts at zero.
func chart(rows []headline) string {
	const left, longest, pitch = 300, 290, 14
	colours := [2]string{"#9aa4af", "#0969da"}
	var b strings.Builder
	y, previous := 10, ""
	for _, r := range rows {
		heading := "Lower is better"
		if strings.HasSuffix(r.sides[0].text, "/s") {
			heading = "Higher is better"
		}
		if heading != previous {
			fmt.Fprintf(&b, `<text x="%d" y="%d" font-weight="bold">%s</text>`+"\n", left, y+pitch, heading)
			y, previous = y+pitch+10, heading
		}
		fmt.Fprintf(&b, `<text x="%d" y="%d" text-anchor="end">%s</text>`+"\n", left-10, y+pitch+3, html.EscapeString(r.label))
		largest := cmp.Or(max(r.sides[0].value, r.sides[1].value), 1)
		for i, q := range r.sides {
			width := int(q.value / largest * longest)
			fmt.Fprintf(&b, `<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/>`, left, y, width, pitch-2, colours[i])
			fmt.Fprintf(&b, `<text x="%d" y="%d">%s: %s</text>`+"\n", left+width+6, y+pitch-4, names[i], html.EscapeString(q.text))
			y += pitch
		}
		y += 10
	}
	return fmt.Sprintf(chartFrame, y, b.String())
}
