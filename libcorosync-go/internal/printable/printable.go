package printable

import (
	"strings"
	"unicode"
)

// Text replaces the characters that a terminal would interpret.
func Text(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, text)
}
