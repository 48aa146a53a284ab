package editor

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

const (
	nodePath      = "nodelist.node"
	interfacePath = "totem.interface"
	byteOrderMark = "\ufeff"
)

// selectors maps a repeatable section to the key that distinguishes its instances.
var selectors = map[string]string{
	interfacePath:            "linknumber",
	"logging.logger_subsys":  "subsys",
	"logging.logging_daemon": "name",
}

// entry is a key or a section with its cmap name.
type entry struct {
	braceconf.Statement
	path string
}

// file is a parsed text. Edits change only its lines, so several must proceed from the bottom up.
type file struct {
	mark    string
	lines   []string // with their terminators
	entries []entry  // in file order
	nodes   []entry
}

func parse(text []byte) (*file, error) {
	body, err := braceconf.Parse(string(text), braceconf.Corosync)
	if err != nil {
		return nil, fmt.Errorf("syntax error in line %w", err)
	}
	f := &file{lines: slices.Collect(braceconf.Lines(string(text)))}
	if strings.HasPrefix(string(text), byteOrderMark) {
		f.mark = byteOrderMark
	}
	f.index("", body)
	return f, nil
}

func (f *file) index(parent string, body []braceconf.Statement) {
	for _, s := range body {
		e := entry{s, join(parent, s.Name)}
		switch {
		case !s.Section:
		case e.path == nodePath:
			e.path += "." + strconv.Itoa(len(f.nodes))
			f.nodes = append(f.nodes, e)
		case e.path == interfacePath:
			e.path += "." + cmp.Or(e.value("linknumber"), e.value("ringnumber"), "0")
		case selectors[e.path] != "":
			e.path += "." + e.value(selectors[e.path])
		}
		f.entries = append(f.entries, e)
		f.index(e.path, s.Body)
	}
}

func join(parent, name string) string { return strings.TrimPrefix(parent+"."+name, ".") }

// value returns the effective value of a key of the section, or "".
func (e entry) value(name string) string {
	for _, s := range slices.Backward(e.Body) {
		if s.Name == name && !s.Section {
			return s.Value
		}
	}
	return ""
}

// last returns the occurrence of a key or section that takes precedence.
func (f *file) last(path string) (entry, bool) {
	for _, e := range slices.Backward(f.entries) {
		if e.path == path {
			return e, true
		}
	}
	return entry{}, false
}

// text returns the edited text, unless an edit has exceeded a limit of the syntax.
func (f *file) text() ([]byte, error) {
	text := []byte(f.mark + strings.Join(f.lines, ""))
	if _, err := parse(text); err != nil {
		return nil, fmt.Errorf("the change causes a %w", err)
	}
	return text, nil
}
