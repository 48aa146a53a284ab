package amf

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// entry is a line of the file. One that opens a block has those inside.
type entry struct {
	line  int
	text  string // without the brace
	block bool
	inner []*entry
}

// lines reads the structure of a file.
func lines(text string) (*entry, error) {
	root := &entry{block: true}
	open := []*entry{root}
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		top := open[len(open)-1]
		before, block := strings.CutSuffix(line, "{")
		switch {
		case line == "" || line[0] == '#':
		case line == "}" && top == root:
			return nil, fmt.Errorf("%d: unmatched }", number)
		case line == "}":
			open = open[:len(open)-1]
		default:
			e := &entry{line: number, text: strings.TrimSpace(before), block: block}
			top.inner = append(top.inner, e)
			if block {
				open = append(open, e)
			}
		}
	}
	if top := open[len(open)-1]; top != root {
		return nil, fmt.Errorf("%d: the block %q is not closed", top.line, top.text)
	}
	return root, nil
}

// Normal is a configuration without comments and spaces. Nodes with the same one have the same model.
func Normal(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		key, value, ok := strings.Cut(line, "=")
		b.WriteString(strings.TrimSpace(key))
		if ok {
			b.WriteString("=" + strings.TrimSpace(value))
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// section is a block whose keys are being read. What is asked for is allowed; done complains of the rest.
type section struct {
	line    int
	name    string
	entries []*entry
	allowed map[string]bool
	problem *[]error // of all sections
}

func newSection(e *entry, name string, problem *[]error) *section {
	return &section{line: e.line, name: name, entries: e.inner, allowed: make(map[string]bool), problem: problem}
}

func (s *section) fail(line int, format string, args ...any) {
	*s.problem = append(*s.problem, fmt.Errorf("%d: %w", line, fmt.Errorf(format, args...)))
}

// take returns the entries with a key.
func (s *section) take(key string, block bool) (list []*entry, values []string) {
	s.allowed[key] = true
	for _, e := range s.entries {
		if k, v, _ := strings.Cut(e.text, "="); strings.TrimSpace(k) == key {
			if e.block != block {
				s.fail(e.line, "%s has the wrong form (block expected: %t)", key, block)
				continue
			}
			list, values = append(list, e), append(values, strings.TrimSpace(v))
		}
	}
	return list, values
}

// text is the value of a key, or the other one if it is missing.
func (s *section) text(key, missing string) (value string, line int) {
	list, values := s.take(key, false)
	if len(list) == 0 {
		return missing, s.line
	}
	if len(list) > 1 {
		s.fail(list[1].line, "%s is defined twice", key)
	}
	return values[0], list[0].line
}

func (s *section) need(key string) (value string, line int) {
	value, line = s.text(key, "")
	if value == "" {
		s.fail(line, "%s needs %s", s.name, key)
	}
	return value, line
}

func (s *section) number(key string, missing, least, most int) int {
	v, line := s.text(key, strconv.Itoa(missing))
	n, err := strconv.Atoi(v)
	if err != nil || n < least || n > most {
		s.fail(line, "%s is %q, want a number from %d to %d", key, v, least, most)
	}
	return n
}

// choice is the place of the value among those that are allowed. The first one stands for a missing key.
func (s *section) choice(key string, values ...string) int {
	v, line := s.text(key, values[0])
	i := slices.Index(values, v)
	if i < 0 {
		s.fail(line, "%s is %q, want one of: %s", key, v, strings.Join(values, ", "))
		return 0
	}
	return i
}

// blocks returns those of a kind, which have names of their own.
func (s *section) blocks(key string) (list []*section, names []string) {
	entries, names := s.take(key, true)
	for i, e := range entries {
		if names[i] == "" || strings.ContainsAny(names[i], ",= ") {
			s.fail(e.line, "%s needs a name without spaces, commas and =", key)
		}
		if slices.Contains(names[:i], names[i]) {
			s.fail(e.line, "%s %s is defined twice", key, names[i])
		}
		list = append(list, newSection(e, key+" "+names[i], s.problem))
	}
	return list, names
}

// list returns the lines in a block without a name.
func (s *section) list(key string) (values []string) {
	entries, _ := s.take(key, true)
	for _, e := range entries {
		for _, v := range e.inner {
			if v.block {
				s.fail(v.line, "%s must contain values, not blocks", key)
			}
			values = append(values, v.text)
		}
	}
	return values
}

// ignore allows keys that openais has, and that change nothing here.
func (s *section) ignore(keys ...string) {
	for _, key := range keys {
		s.allowed[key] = true
	}
}

// done complains of keys that nobody has asked for.
func (s *section) done() {
	for _, e := range s.entries {
		key, _, _ := strings.Cut(e.text, "=")
		if key = strings.TrimSpace(key); !s.allowed[key] {
			s.fail(e.line, "unknown key %q in %s, want one of: %s", key, s.name, strings.Join(slices.Sorted(maps.Keys(s.allowed)), ", "))
		}
	}
}

// sorted joins the problems in the order of their lines.
func sorted(problems []error) error {
	slices.SortStableFunc(problems, func(a, b error) int { return lineOf(a) - lineOf(b) })
	return errors.Join(problems...)
}

func lineOf(err error) int {
	number, _, _ := strings.Cut(err.Error(), ":")
	n, _ := strconv.Atoi(number)
	return n
}
