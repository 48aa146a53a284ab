package disclose

import (
	"regexp"
	"strings"
	"sync"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

func anyOf(list string) string { return "(?:" + strings.Join(strings.Fields(list), "|") + ")" }

var (
	knownSection = regexp.MustCompile("^" + anyOf(sections) + "$")
	// scalarValue includes the usual mistakes: units, quotes, capitals and a final separator.
	scalarValue = regexp.MustCompile(`(?i)^["']?(?:[-+]?\d[\d. ]*(?:m?s)?|` + anyOf(keywords) + `)?["']?[;,]?$`)

	// keyPatterns correspond to the rows of the allowlist.
	keyPatterns = sync.OnceValue(func() (list []*regexp.Regexp) {
		for _, row := range allowlist {
			list = append(list, regexp.MustCompile("^"+anyOf(row.path)+`\.`+anyOf(row.names)+"$"))
		}
		return list
	})
)

func kindOf(key string) kind {
	for i, pattern := range keyPatterns() {
		if pattern.MatchString(key) {
			return allowlist[i].kind
		}
	}
	return unknown
}

// KnownSection reports whether a dotted path is that of a section of corosync.conf.
func KnownSection(path string) bool { return knownSection.MatchString(path) }

// KnownKey reports whether the name of a key may be shown.
func KnownKey(key string) bool { return kindOf(key) != unknown }

// Name returns a known key, and of another at most its top-level section.
func Name(key string) string {
	if KnownKey(key) {
		return key
	}
	if section, _, _ := strings.Cut(key, "."); KnownSection(section) {
		return section + "." + braceconf.Redacted
	}
	return braceconf.Redacted
}

// Value returns the part of a key's value that may be shown.
func Value(key, value string) string {
	excerpt := braceconf.Excerpt(value)
	first, _, _ := strings.Cut(excerpt, " ")
	switch k := kindOf(key); {
	case k == message:
		return Message(value)
	case value == "" || k == scalar && scalarValue.MatchString(value):
		return value
	case k == word || k == scalar && scalarValue.MatchString(first):
		return excerpt
	}
	return braceconf.Redacted
}
