package bundle

import (
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/disclose"
)

// AddConfig adds corosync.conf, rendered from its statements. Each stays in its line, to which error messages refer.
func (a *Archive) AddConfig(text string, problem error) {
	var lines rendering
	if body, err := braceconf.Parse(text, braceconf.Lenient); err == nil {
		for line := range braceconf.Lines(text) {
			lines = append(lines, placeholder(strings.TrimSpace(line)))
		}
		lines.section(braceconf.Statement{Body: body}, "")
	}
	a.add("corosync.conf", strings.Join(append(lines, ""), "\n"), problem)
}

// placeholder stands for a line that has no statement.
func placeholder(line string) string {
	switch {
	case line == "":
		return ""
	case line[0] == '#':
		return "# [comment]"
	}
	return "# [malformed line]"
}

// rendering has one entry for each line of the file.
type rendering []string

func (r rendering) put(line int, prefix, text string) {
	const maxIndent = 8
	if line > 0 {
		r[line-1] = strings.Repeat("\t", min(strings.Count(prefix, "."), maxIndent)) + text
	}
}

// section renders a body. prefix is the path of its keys, with the final dot.
func (r rendering) section(parent braceconf.Statement, prefix string) {
	for _, s := range parent.Body {
		switch key := prefix + s.Name; {
		case s.Section && parent.End == 0 && disclose.KnownSection(s.Name) && !disclose.KnownSection(key):
			r.subsection(s, "") // a closing brace is missing before it
		case s.Section:
			r.subsection(s, prefix)
		case disclose.KnownKey(key):
			r.put(s.Line, prefix, s.Name+": "+disclose.Value(key, s.Value))
		default:
			r.put(s.Line, prefix, "# [unknown key]")
		}
	}
}

func (r rendering) subsection(s braceconf.Statement, prefix string) {
	name := braceconf.Redacted
	if disclose.KnownSection(prefix + s.Name) {
		name = s.Name
	}
	r.put(s.Line, prefix, name+" {")
	r.section(s, prefix+name+".")
	r.put(s.End, prefix, "}")
}
