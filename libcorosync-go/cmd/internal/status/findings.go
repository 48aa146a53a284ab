package status

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// paragraph writes one text, wrapped to the terminal if there is one. Further lines are indented like the first.
func (c *Cluster) paragraph(w io.Writer, prefix, text string) {
	indent := strings.Repeat(" ", max(len(prefix), 2))
	if text = printable(text); c.width > 2*len(indent) {
		text = strings.ReplaceAll(wrap(text, c.width-len(indent)), "\n", "\n"+indent)
	}
	_, _ = fmt.Fprintln(w, prefix+text)
}

// wrap breaks at blanks only, so that commands and options stay whole.
func wrap(text string, width int) string {
	var b strings.Builder
	column := 0
	for i, word := range strings.Split(text, " ") {
		switch length := ansi.StringWidth(word); {
		case i == 0:
			column = length
		case column+1+length > width:
			word, column = "\n"+word, length
		default:
			word, column = " "+word, column+1+length
		}
		b.WriteString(word)
	}
	return ansi.Hardwrap(b.String(), width, true)
}

func (c *Cluster) headline() string {
	text := fmt.Sprintf("%s: %s, %d of %d nodes", cmp.Or(c.Name, "cluster"), words(c.Quorate), c.members(), len(c.Nodes))
	if c.Expected > 0 {
		text += fmt.Sprintf(", %d of %d votes (%d needed)", c.Votes, c.Expected, c.Needed)
	}
	if text += ", " + c.Transport; c.Still {
		text += "; RING STALLED"
	}
	return text
}

// summaryText writes the headline, and the health with the IDs of all findings.
func (c *Cluster) summaryText(w io.Writer) {
	c.paragraph(w, "", c.headline())
	var ids []string
	for _, f := range c.Findings {
		id := f.ID
		if f.Muted {
			id += " (muted)"
		}
		if len(ids) == 0 || ids[len(ids)-1] != id {
			ids = append(ids, id)
		}
	}
	health := "health: " + strings.ToUpper(c.Health)
	if len(ids) > 0 {
		health += "; " + strings.Join(ids, ", ")
	}
	c.paragraph(w, "", health)
}

// findingsText explains each finding. brief leaves out impact and remedy.
func (c *Cluster) findingsText(w io.Writer, list []Finding, brief bool) {
	for _, f := range list {
		if !brief {
			_, _ = fmt.Fprintln(w)
		}
		switch {
		case f.MutedUntil != nil:
			c.paragraph(w, "", fmt.Sprintf("%s: %s (muted until %s)", f.ID, f.What, f.MutedUntil.Format(dateLayout)))
		case f.Muted:
			c.paragraph(w, "", fmt.Sprintf("%s: %s (muted)", f.ID, f.What))
		case brief:
			c.paragraph(w, "", fmt.Sprintf("%s: %s [%s]", f.ID, f.What, f.Severity))
		default:
			c.paragraph(w, "", f.ID+": "+f.What)
			c.paragraph(w, "    ", "["+f.Severity+"] "+f.Why)
			c.paragraph(w, "    ", f.Do)
		}
	}
}

// softwareText lists the version of each member, and the quorum device.
func (c *Cluster) softwareText(w io.Writer) {
	version := func(n *Node) string {
		if !n.Member {
			return ""
		}
		return cmp.Or(n.Version, "not reported")
	}
	for text, nodes := range c.nodesBy(version) {
		c.paragraph(w, "", "version "+text+": "+c.names(nodes))
	}
	if d := c.Device; d != nil {
		var states []string
		for state, nodes := range c.nodesBy(func(n *Node) string { return n.Device }) {
			states = append(states, state+" on "+c.names(nodes))
		}
		c.paragraph(w, "", fmt.Sprintf("quorum device %s, %d vote(s): %s", strings.TrimSpace(d.Model+" "+d.Host), d.Votes, strings.Join(states, "; ")))
	}
	_, _ = fmt.Fprintln(w)
}
