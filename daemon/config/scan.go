package config

import (
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// Statement is a key with its value, or a section, as it stands in a file.
type Statement struct {
	Name, Value string
	// Line counts from 1. End is the line of a section's closing brace, or Line for a key.
	Line, End int
	Section   bool
	Body      []Statement
}

// Scan parses the text of a corosync.conf without interpreting it. After a syntax error it returns the statements
// before the error. file is the name for messages.
func Scan(file string, text []byte) ([]Statement, error) {
	body, errs := scan(file, text)
	return statements(body), errs.err()
}

func statements(body []braceconf.Statement) []Statement {
	list := make([]Statement, len(body))
	for i, s := range body {
		list[i] = Statement{Name: s.Name, Value: s.Value, Line: s.Line, End: s.End, Section: s.Section}
		if s.Section {
			list[i].Body = statements(s.Body)
		}
	}
	return list
}

// Find returns the statements at a dotted path below body, in file order.
func Find(body []Statement, path string) (found []Statement) {
	first, rest, nested := strings.Cut(path, ".")
	for _, s := range body {
		switch {
		case s.Name != first:
		case nested:
			found = append(found, Find(s.Body, rest)...)
		default:
			found = append(found, s)
		}
	}
	return found
}

// Last returns the last statement that Find would, or the zero value.
func Last(body []Statement, path string) Statement {
	if found := Find(body, path); len(found) > 0 {
		return found[len(found)-1]
	}
	return Statement{}
}
