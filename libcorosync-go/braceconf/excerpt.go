package braceconf

import (
	"strings"
	"unicode"
)

// Redacted replaces text that may be a secret.
const Redacted = "[redacted]"

// shortestKey is the least length of totem.key, in bytes.
const shortestKey = 127

// Excerpt returns what a message may quote of the value of a key that holds no secret: the first word, unless that is
// long enough to be a misplaced cluster key. The rest may be a comment, arguments or another statement.
func Excerpt(value string) string {
	end := strings.IndexFunc(value, func(r rune) bool { return !unicode.IsPrint(r) || strings.ContainsRune(" #=;", r) })
	switch {
	case end == 0 || len(value) >= shortestKey && !strings.ContainsAny(value[:shortestKey], blanks):
		return Redacted
	case end < 0 || end == len(value)-1:
		return value
	}
	return value[:end] + " " + Redacted
}
