package braceconf

import (
	"strings"
	"unicode/utf8"
)

// Upstream's limits for corosync.conf, in bytes.
const (
	CorosyncMaxLine = 510 // without the line feed
	CorosyncMaxPath = 254 // a key with the sections around it
)

// corosyncLine is classify for corosync.conf. pathLen is that of the enclosing section.
func corosyncLine(line string, pathLen int) (t token, problem string) {
	// Upstream's buffer takes one more byte if no line feed follows.
	if len(line) > CorosyncMaxLine+1 {
		return t, "Line too long"
	}
	line = trimRight(strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r"), blanks)
	if rest := trimLeft(line); rest == "" || rest[0] == '#' {
		return t, ""
	}
	if name, after, ok := strings.Cut(line, "{"); ok {
		switch name = trimName(name); {
		case name == "":
			problem = "Missing section name before opening bracket '{'"
		case trim(after) != "":
			problem = "Extra characters after opening bracket '{'"
			if trim(after)[0] != '#' { // probably a value with a brace
				return t, problem
			}
		case pathLen+len(name)+1 > CorosyncMaxPath:
			problem = "Start of section makes total cmap path too long"
		}
		return token{kind: opening, name: name}, problem
	}
	if key, value, ok := strings.Cut(line, ":"); ok {
		switch key = trimName(key); {
		case key == "":
			problem = "Key name can't be empty"
		case pathLen+len(key)+1 > CorosyncMaxPath:
			problem = "New key makes total cmap path too long"
		}
		return token{setting, key, trim(value)}, problem
	}
	if !strings.Contains(line, "}") {
		return t, "Line is not opening or closing section or key value"
	}
	if trim(line) != "}" {
		problem = "Extra characters before or after closing bracket '}'"
	}
	return token{kind: closing}, problem
}

const blanks = " \t"

func trim(s string) string { return trimLeft(trimRight(s, blanks)) }

// trimLeft removes blanks, and the no-break spaces that come with text copied from web pages. 3.1.8 removes the byte 0xA0
// wherever it stands, and so breaks letters such as à.
func trimLeft(s string) string {
	for {
		t := strings.TrimPrefix(strings.TrimLeft(s, blanks), "\u00a0")
		if r, n := utf8.DecodeRuneInString(t); r == utf8.RuneError && n == 1 && t[0] == 0xa0 {
			t = t[1:]
		}
		if len(t) == len(s) {
			return s
		}
		s = t
	}
}

// trimRight is trimLeft for the other end, with the characters to take away.
func trimRight(s, cut string) string {
	for {
		t := strings.TrimSuffix(strings.TrimRight(s, cut), "\u00a0")
		if r, n := utf8.DecodeLastRuneInString(t); r == utf8.RuneError && n == 1 && t[len(t)-1] == 0xa0 {
			t = t[:len(t)-1]
		}
		if len(t) == len(s) {
			return s
		}
		s = t
	}
}

// trimName trims a key or section name. Colons at its end are dropped, so that
// `totem: {` opens section totem.
func trimName(s string) string {
	s = trimLeft(s)
	// The first byte always stays, as in the C daemon: `:{` is a section ":".
	if len(s) > 1 {
		return s[:1] + trimRight(s[1:], blanks+":{")
	}
	return s
}
