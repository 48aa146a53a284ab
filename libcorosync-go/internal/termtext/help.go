package termtext

import (
	"io"
	"strings"
)

// FitHelp returns a replacement for cli.HelpPrinter that wraps its output on a terminal.
func FitHelp(printer func(io.Writer, string, any)) func(io.Writer, string, any) {
	return func(w io.Writer, template string, data any) {
		var b strings.Builder
		printer(&b, template, data)
		_, _ = io.WriteString(w, wrapHelp(b.String(), Width(w)))
	}
}

// wrapHelp continues each long line below the start of its last column.
func wrapHelp(text string, width int) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		start := 0
		if i := strings.LastIndex(line, "  "); i >= 0 && 2*(i+gap) < width {
			start = i + gap
		}
		b.WriteString(Paragraph(line[:start], strings.TrimSuffix(line[start:], "\n"), width))
	}
	return b.String()
}
