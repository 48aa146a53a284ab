package editor

import (
	"slices"
	"strings"
)

// replace changes the value of a key, and keeps the white space around it.
func (f *file) replace(key entry, value string) {
	name, rest, _ := strings.Cut(f.lines[key.Line-1], ":")
	if key.Value == "" {
		value = " " + value
	}
	f.lines[key.Line-1] = name + ":" + strings.Replace(rest, key.Value, value, 1)
}

// insert adds lines to a section in the style of the file; the zero entry is the top level. A single line is a key, and
// precedes the trailing subsections.
func (f *file) insert(in entry, lines []string) {
	at, indent := in.End-1, ""
	switch {
	case in.path == "":
		at = len(f.lines)
		if at > 0 && !strings.HasSuffix(f.lines[at-1], "\n") {
			f.lines[at-1] += f.newline()
		}
	case len(in.Body) > 0:
		indent = f.indent(in.Body[0].Line)
	default:
		indent = f.indent(in.Line) + f.step()
	}
	var added []string
	if in.path != "" && len(lines) == 1 {
		at = in.lastKeyLine()
	} else if at > in.Line && !f.blank(at) {
		added = append(added, f.newline())
	}
	for _, line := range lines {
		added = append(added, indent+line+f.newline())
	}
	f.lines = slices.Insert(f.lines, at, added...)
}

func (e entry) lastKeyLine() int {
	for _, s := range slices.Backward(e.Body) {
		if !s.Section {
			return s.Line
		}
	}
	return e.Line
}

// remove deletes a key, or a section with the blank line before it.
func (f *file) remove(e entry) {
	from := e.Line - 1
	if e.Section && from > 0 && f.blank(from) {
		from--
	}
	f.lines = slices.Delete(f.lines, from, e.End)
}

// wrap puts lines into a new section.
func (f *file) wrap(name string, body []string) []string {
	lines := []string{name + " {"}
	for _, line := range body {
		lines = append(lines, f.step()+line)
	}
	return append(lines, "}")
}

func (f *file) blank(line int) bool { return strings.TrimSpace(f.lines[line-1]) == "" }

func (f *file) indent(line int) string {
	s := f.lines[line-1]
	return s[:len(s)-len(strings.TrimLeft(s, " \t"))]
}

// step returns one level of the file's indentation.
func (f *file) step() string {
	for _, e := range f.entries {
		if len(e.Body) > 0 {
			return strings.TrimPrefix(f.indent(e.Body[0].Line), f.indent(e.Line))
		}
	}
	return "\t"
}

func (f *file) newline() string {
	if len(f.lines) > 0 && strings.HasSuffix(f.lines[0], "\r\n") {
		return "\r\n"
	}
	return "\n"
}
