package convert

import (
	"regexp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// repairSyntax rewrites the lines that only the parsers of 1.x and 2.x accept. Those look for "{", ":" and "}" in this
// order, and skip a line that has none. Each line keeps its number, and surplus text becomes a comment.
func (d *document) repairSyntax() {
	for i, text := range d.lines {
		line, text := i+1, strings.TrimSpace(text)
		name, rest, opens := strings.Cut(text, "{")
		key, _, isKey := strings.Cut(text, ":")
		switch {
		case text == "" || text[0] == '#':
			if len(d.lines[i]) > braceconf.CorosyncMaxLine {
				d.repair(line, "", text, "wrapped a long comment")
			}
		case opens && rest != "":
			d.repair(line, name+"{", rest, "made a comment of the text after the brace"+misread)
		case opens || text == "}":
		case isKey && validName(strings.TrimSpace(key)):
		case !isKey && strings.Contains(text, "}"):
			d.repair(line, "}", strings.Replace(text, "}", "", 1), "made a comment of the text beside the brace")
		case validName(text) && line < len(d.lines) && strings.TrimSpace(d.lines[line]) == "{":
			d.repair(line, text+" {", "", "moved the brace to the section's name"+misread)
			d.lines[line], d.removed[line+1] = "", true
		default:
			d.repair(line, "", text, "made a comment of a line that had no effect")
		}
	}
}

const misread = ". Check this section: corosync 1 and 2 misread its name, so its keys take effect only now"

func validName(name string) bool { return name != "" && icmap.ValidKey("key."+name) }

// repair replaces a line with a comment and a statement, either of which may be empty.
func (d *document) repair(line int, statement, comment, what string) {
	const width = 100 // characters, of at most four bytes
	indent := d.indentOf(line)
	for part := range slices.Chunk(strings.Split(strings.TrimLeft(comment, "# \t"), ""), width) {
		d.comments[line] = append(d.comments[line], indent+"# "+strings.Join(part, ""))
	}
	d.lines[line-1], d.removed[line] = indent+statement, statement == ""
	d.note("Line %d: %s.", line, what)
}

// numeric has the paths of the keys whose values are plain numbers.
var numeric = func() map[string]bool {
	paths := map[string]bool{"totem.interface.ringnumber": true}
	for _, key := range config.Schema {
		if key.Type != icmap.TypeString && key.Names == nil {
			paths[strings.ReplaceAll(key.Name, ".N.", ".")] = true
		}
	}
	return paths
}()

var numberWithText = regexp.MustCompile(`^(\+?\d+)(\D.*)$`)

// repairNumbers cuts numbers where the atoi of 1.x stopped.
func (d *document) repairNumbers(prefix string, body []config.Statement) {
	for i := range body {
		s := &body[i]
		if s.Section {
			d.repairNumbers(prefix+s.Name+".", s.Body)
		} else if m := numberWithText.FindStringSubmatch(s.Value); m != nil && numeric[prefix+s.Name] {
			s.Value = m[1]
			d.repair(s.Line, s.Name+": "+s.Value, m[2], s.Name+" is "+s.Value+", as corosync 1 read it; the rest is now a comment")
		}
	}
}
