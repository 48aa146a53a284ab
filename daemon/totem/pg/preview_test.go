package pg

import (
	"slices"
	"strings"
	"testing"
)

func TestPreview(t *testing.T) {
	p := newPG(t, 200)
	for _, m := range [][2]string{{GroupExec, "first"}, {GroupSync, "other"}, {GroupExec, "large" + strings.Repeat("x", 500)}, {GroupExec, "final"}} {
		if err := p.Queue(m[0], 0, [][]byte{[]byte(m[1])}); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	show := func(msg []byte, _ bool) { got = append(got, string(msg[:5])) }
	frame := make([]byte, 200)
	for p.Flush(); !p.Idle(); p.Flush() {
		n, _, _ := p.Next(frame, false)
		Preview(frame[:n], false, GroupExec, show)
		Preview(frame[:n-1], false, GroupExec, show)
	}
	if want := []string{"first", "large", "final"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
