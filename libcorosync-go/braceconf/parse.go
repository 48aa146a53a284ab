package braceconf

import (
	"fmt"
	"strings"
)

const maxDepth = 128

// Statement is a key with its value, or a section.
type Statement struct {
	Name, Value string
	// Line counts from 1. End is Line for a key. For a section it is the line of the closing brace, or 0 if that is missing.
	Line, End int
	Section   bool
	Body      []Statement
}

// Error is a syntax error or an exceeded limit.
type Error struct {
	Line int
	Text string
}

func (e *Error) Error() string { return fmt.Sprintf("%d: %s", e.Line, e.Text) }

// Parse returns the statements of a file. It stops at the first error, an [*Error], and returns the statements before
// it. A file that has too many bytes or lines, or the wrong encoding, yields none.
func Parse(text string, d Dialect) ([]Statement, error) {
	text, err := d.decode(text)
	if err != nil {
		return nil, &Error{1, err.Error()}
	}
	if strings.Count(strings.TrimSuffix(text, "\n"), "\n") >= MaxLines {
		return nil, &Error{MaxLines + 1, fmt.Sprintf("too many lines; the limit is %d", MaxLines)}
	}
	var file Statement
	s := scanner{dialect: d, open: []openSection{{Statement: &file}}}
	for line := range Lines(text) {
		s.line++
		t, problem := s.classify(line)
		if problem == "" || d == Lenient {
			problem = s.add(t)
		}
		if problem != "" && d != Lenient {
			return file.Body, &Error{s.line, problem}
		}
	}
	return file.Body, s.checkClosed()
}

type kind int

const (
	ignored kind = iota
	setting
	opening
	closing
)

// token is one line.
type token struct {
	kind        kind
	name, value string
}

type scanner struct {
	dialect Dialect
	line    int
	open    []openSection // the first is the file
}

type openSection struct {
	*Statement
	pathLen int // of its name and those around it, joined by dots
}

func (s *scanner) depth() int { return len(s.open) - 1 }

// add puts a line into the tree, or returns why it cannot.
func (s *scanner) add(t token) (problem string) {
	in := s.open[s.depth()]
	switch t.kind {
	case setting:
		in.Body = append(in.Body, Statement{Name: t.name, Value: t.value, Line: s.line, End: s.line})
	case opening:
		if s.depth() == maxDepth {
			return fmt.Sprintf("sections are nested too deeply; the limit is %d", maxDepth)
		}
		in.Body = append(in.Body, Statement{Name: t.name, Line: s.line, Section: true})
		// The pointer stays valid: in.Body grows again only after this section is closed.
		s.open = append(s.open, openSection{&in.Body[len(in.Body)-1], in.pathLen + min(s.depth(), 1) + len(t.name)})
	case closing:
		if s.depth() == 0 {
			return unmatchedBrace[s.dialect]
		}
		in.End, s.open = s.line, s.open[:s.depth()]
	}
	return ""
}
