package termtext

import (
	"io"
	"os"
	"strings"
	"unicode"

	"golang.org/x/sys/unix"
	eastasian "golang.org/x/text/width"
)

// Width returns the columns of w, or 0 if it is not a terminal.
func Width(w io.Writer) int {
	if f, ok := w.(*os.File); ok {
		if size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ); err == nil {
			return int(size.Col)
		}
	}
	return 0
}

// Length returns the columns that a printable text occupies.
func Length(text string) (n int) {
	for _, r := range text {
		switch kind := eastasian.LookupRune(r).Kind(); {
		case unicode.Is(unicode.Mn, r):
		case kind == eastasian.EastAsianWide, kind == eastasian.EastAsianFullwidth:
			n += 2
		default:
			n++
		}
	}
	return n
}

// wrap breaks at blanks only, so that names, addresses and options stay whole. A word that exceeds width gets its own line.
func wrap(text string, width int) []string {
	words := strings.Split(text, " ")
	lines := []string{words[0]}
	for _, word := range words[1:] {
		if last := &lines[len(lines)-1]; Length(*last)+1+Length(word) <= width {
			*last += " " + word
		} else if word != "" {
			lines = append(lines, word)
		}
	}
	return lines
}

// Paragraph returns prefix and text with a final newline. Continuation lines are indented.
func Paragraph(prefix, text string, width int) string {
	indent := strings.Repeat(" ", max(Length(prefix), 2))
	if width > 2*len(indent) && Length(prefix+text) > width {
		text = strings.Join(wrap(text, width-len(indent)), "\n"+indent)
	}
	return prefix + text + "\n"
}
