package convert

import (
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// document is a file with pending edits. Line numbers always refer to the original.
type document struct {
	top      []config.Statement
	lines    []string
	removed  map[int]bool
	before   map[int][]string // lines to insert; len(lines)+1 is the end of the file
	comments map[int][]string // text that was moved out of a line; it stays next to that line
	notes    []string
	noted    map[string]bool
}

// scan reads a file as 1.x and 2.x did.
func scan(file string, text []byte) (d *document, err error) {
	if config.IsClusterConf(text) {
		return nil, fmt.Errorf("%s is XML; the daemon reads a cluster.conf as it is, see CLUSTER.CONF in corosync.conf(5)", file)
	}
	if err := braceconf.CheckEncoding(string(text)); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if _, err := braceconf.Parse(string(text), braceconf.Lenient); err != nil { // the limits
		return nil, fmt.Errorf("%s:%w", file, err)
	}
	d = &document{removed: map[int]bool{}, before: map[int][]string{}, comments: map[int][]string{}, noted: map[string]bool{}}
	for line := range braceconf.Lines(string(text)) {
		d.lines = append(d.lines, strings.TrimSuffix(strings.TrimSuffix(line, "\r\n"), "\n"))
	}
	d.repairSyntax()
	if d.top, err = config.Scan(file, []byte(strings.Join(d.lines, "\n"))); err != nil {
		return nil, err
	}
	d.repairNumbers("", d.top)
	return d, nil
}

func (d *document) all(path string) []config.Statement { return config.Find(d.top, path) }

func (d *document) last(path string) config.Statement { return config.Last(d.top, path) }

func (d *document) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !d.noted[text] {
		d.notes, d.noted[text] = append(d.notes, text), true
	}
}

func (d *document) indentOf(line int) string {
	text := d.lines[line-1]
	return text[:len(text)-len(strings.TrimLeft(text, " \t"))]
}

func (d *document) remove(s config.Statement) {
	for line := s.Line; line <= s.End; line++ {
		d.removed[line] = true
	}
}

// replace puts a key in the place of a statement.
func (d *document) replace(s config.Statement, name, value string) {
	d.remove(config.Statement{Line: s.Line + 1, End: s.End})
	d.lines[s.Line-1] = d.indentOf(s.Line) + name + ": " + value
}

// set gives a key of a section a value, and adds the key if it is missing.
func (d *document) set(section config.Statement, name, value string) {
	present := config.Find(section.Body, name)
	for _, s := range present {
		d.replace(s, name, value)
	}
	if len(present) > 0 {
		return
	}
	indent, at := d.indentOf(section.Line)+"\t", section.End
	for i, s := range section.Body {
		if i == 0 {
			indent, at = d.indentOf(s.Line), s.Line
		}
		if s.Section {
			break
		}
		at = s.End + 1
	}
	d.before[at] = append(d.before[at], indent+name+": "+value)
}

func (d *document) appendLines(lines ...string) {
	end := len(d.lines) + 1
	d.before[end] = append(append(d.before[end], ""), lines...)
}

func (d *document) text() []byte {
	var out []string
	for i, line := range d.lines {
		if out = append(append(out, d.before[i+1]...), d.comments[i+1]...); !d.removed[i+1] {
			out = append(out, line)
		}
	}
	return []byte(strings.Join(append(out, d.before[len(d.lines)+1]...), "\n") + "\n")
}
