package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// maxErrors bounds how many errors one file yields.
const maxErrors = 20

// Pos is a place in a configuration file. The zero Pos is "nowhere".
type Pos struct {
	File string `handover:"File"`
	Line int    `handover:"Line"` // from 1
}

func (p Pos) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// SyntaxError is an error at a line of a file. Its text is the one of the C
// daemon.
type SyntaxError struct {
	Pos
	Text string
}

func (e *SyntaxError) Error() string { return fmt.Sprintf("parser error: %s: %s", e.Pos, e.Text) }

// Errors are the errors of one file in the order of their lines. The C daemon
// would have stopped at the first.
type Errors []*SyntaxError

func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, x := range e {
		lines[i] = x.Error()
	}
	return strings.Join(lines, "\n")
}

// Unwrap returns the single errors.
func (e Errors) Unwrap() []error {
	errs := make([]error, len(e))
	for i, x := range e {
		errs[i] = x
	}
	return errs
}

// add keeps the list in line order; errors of one line stay in order of arrival.
func (e *Errors) add(pos Pos, format string, args ...any) {
	if e.fullAt(pos.Line) {
		return
	}
	x := &SyntaxError{pos, clip(fmt.Sprintf(format, args...), maxErrorText)}
	i, _ := slices.BinarySearchFunc(*e, pos.Line+1, func(o *SyntaxError, line int) int { return o.Line - line })
	*e = slices.Insert(*e, i, x)
	if len(*e) > maxErrors {
		*e = (*e)[:maxErrors]
	}
}

// fullAt reports whether an error in a line would be dropped.
func (e Errors) fullAt(line int) bool { return len(e) == maxErrors && e[maxErrors-1].Line <= line }

// err returns nil for no errors.
func (e Errors) err() error {
	if len(e) == 0 {
		return nil
	}
	return e
}

// section is a node of the tree: what stands between braces.
type section struct {
	path  string // names of the sections around it and its own, joined by dots; "" for the file
	end   int    // of the closing brace; 0 if it is missing
	items []item // in file order

	element string // of cluster.conf
}

// item is one statement: a key with its value, or a section.
type item struct {
	line       int
	key, value string
	sub        *section // nil for a key
	element    string   // of cluster.conf
}

// path returns the full name of a key in s.
func (s *section) join(key string) string {
	if s.path == "" {
		return key
	}
	return s.path + "." + key
}

// parse reads text into a tree. It stops at the first error, and what came
// before is in the tree.
func parse(file string, text []byte) (*section, Errors) {
	body, errs := scan(file, text)
	root := &section{}
	root.fill(body)
	return root, errs
}

func scan(file string, text []byte) ([]braceconf.Statement, Errors) {
	body, err := braceconf.Parse(string(text), braceconf.Corosync)
	if e, ok := errors.AsType[*braceconf.Error](err); ok {
		return body, Errors{{Pos{file, e.Line}, e.Text}}
	}
	return body, nil
}

func (s *section) fill(body []braceconf.Statement) {
	s.items = make([]item, len(body))
	for i, b := range body {
		if !b.Section {
			s.items[i] = item{line: b.Line, key: b.Name, value: b.Value}
			continue
		}
		s.items[i] = item{line: b.Line, sub: &section{path: s.join(b.Name), end: b.End}}
		s.items[i].sub.fill(b.Body)
	}
}
