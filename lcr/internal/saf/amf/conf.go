package amf

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// maxProblems bounds the errors of one file.
const maxProblems = 20

// Normal is a configuration without comments and spaces. Nodes with the same one have the same model.
func Normal(text string) string {
	var b strings.Builder
	for line := range braceconf.Lines(text) {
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
	entries []braceconf.Statement
	allowed map[string]bool
	problem *[]error // of all sections
}

func newSection(e braceconf.Statement, name string, problem *[]error) *section {
	return &section{line: e.Line, name: name, entries: e.Body, allowed: make(map[string]bool), problem: problem}
}

func (s *section) fail(line int, format string, args ...any) {
	if !s.full() {
		*s.problem = append(*s.problem, fmt.Errorf("%d: %.2000s", line, fmt.Sprintf(format, args...)))
	}
}

// full reports whether further problems are dropped, so that costly checks can stop.
func (s *section) full() bool { return len(*s.problem) >= maxProblems }

// take returns the entries with a key.
func (s *section) take(key string, block bool) (list []braceconf.Statement, values []string) {
	s.allowed[key] = true
	for _, e := range s.entries {
		if k, v, _ := strings.Cut(e.Name, "="); strings.TrimSpace(k) == key {
			if e.Section != block {
				s.fail(e.Line, "%s has the wrong form (block expected: %t)", key, block)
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
		s.fail(list[1].Line, "%s is defined twice", key)
	}
	return values[0], list[0].Line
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
		s.fail(line, "%s is %q, want a number from %d to %d", key, braceconf.Excerpt(v), least, most)
	}
	return n
}

// choice is the place of the value among those that are allowed. The first one stands for a missing key.
func (s *section) choice(key string, values ...string) int {
	v, line := s.text(key, values[0])
	i := slices.Index(values, v)
	if i < 0 {
		s.fail(line, "%s is %q, want one of: %s", key, braceconf.Excerpt(v), strings.Join(values, ", "))
		return 0
	}
	return i
}

// blocks returns those of a kind, which have names of their own.
func (s *section) blocks(key string) (list []*section, names []string) {
	entries, names := s.take(key, true)
	seen := map[string]bool{}
	for i, e := range entries {
		if names[i] == "" || strings.ContainsAny(names[i], ",= ") {
			s.fail(e.Line, "%s needs a name without spaces, commas and =", key)
		}
		if seen[names[i]] {
			s.fail(e.Line, "%s %s is defined twice", key, braceconf.Excerpt(names[i]))
		}
		seen[names[i]] = true
		list = append(list, newSection(e, key+" "+braceconf.Excerpt(names[i]), s.problem))
	}
	return list, names
}

// list returns the lines in a block without a name.
func (s *section) list(key string) (values []string) {
	entries, _ := s.take(key, true)
	for _, e := range entries {
		for _, v := range e.Body {
			if v.Section {
				s.fail(v.Line, "%s must contain values, not blocks", key)
			}
			values = append(values, v.Name)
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
		key, _, _ := strings.Cut(e.Name, "=")
		if key = strings.TrimSpace(key); !s.allowed[key] && !s.full() {
			s.fail(e.Line, "unknown key %q in %s, want one of: %s", quotableKey(key), s.name, strings.Join(slices.Sorted(maps.Keys(s.allowed)), ", "))
		}
	}
}

// quotableKey hides a line that does not resemble a key. It may be a stray argument or environment variable.
func quotableKey(key string) string {
	if strings.HasPrefix(key, "saf") || strings.HasPrefix(key, "saAmf") {
		key, _, _ = strings.Cut(key, ":")
		return braceconf.Excerpt(key)
	}
	return braceconf.Redacted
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
