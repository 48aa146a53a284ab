package device

import (
	"net/url"
	"regexp"
	"strings"
	"unicode"
)

const (
	redacted   = "***"
	maxExcerpt = 300
	// minSecret is the length from which the value of any option may be a credential. Hiding each "1" would garble the text.
	minSecret = 4
)

var (
	publicOption = regexp.MustCompile(`^(ip|ipaddr|ipport|port|plug|nodename)$`)
	secretOption = regexp.MustCompile(`(?i)pass|pwd|secret|token|key|community|cred|pin`)
)

// scrub hides the values of options in the output of an agent. Values may overlap, so it marks them all first.
func scrub(output string, options []option) string {
	hidden := make([]bool, len(output))
	for _, o := range options {
		value := strings.Trim(o.value, `"`) // agents remove the quotes
		if value == "" || publicOption.MatchString(o.name) || len(value) < minSecret && !secretOption.MatchString(o.name) {
			continue
		}
		for _, form := range []string{value, url.QueryEscape(value), url.PathEscape(value), strings.ReplaceAll(value, `\`, `\\`)} {
			for i := range len(output) {
				if strings.HasPrefix(output[i:], form) {
					for k := range len(form) {
						hidden[i+k] = true
					}
				}
			}
		}
	}
	var b strings.Builder
	for i := range len(output) {
		if !hidden[i] {
			b.WriteByte(output[i])
		} else if i == 0 || !hidden[i-1] {
			b.WriteString(redacted)
		}
	}
	return b.String()
}

// excerpt returns the end of an output as one printable line that continues an error, or "".
func excerpt(output string) string {
	text := []rune(strings.Join(strings.FieldsFunc(output, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " "))
	switch {
	case len(text) == 0:
		return ""
	case len(text) > maxExcerpt:
		return ": ..." + string(text[len(text)-maxExcerpt:])
	}
	return ": " + string(text)
}
