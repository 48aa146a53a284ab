package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
)

// paragraph writes one text, wrapped to the terminal if there is one. Further lines are indented like the first.
func (c *Cluster) paragraph(w io.Writer, prefix, text string) {
	_, _ = io.WriteString(w, termtext.Paragraph(prefix, printable(text), c.width))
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
		if !slices.Contains(ids, id) {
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
	for _, f := range c.condense(list) {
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

// softwareText lists the version of each member, the quorum device, and the failures that quorum survives.
func (c *Cluster) softwareText(w io.Writer) {
	version := func(n *Node) string {
		if !n.Member {
			return ""
		}
		return cmp.Or(n.Version, "not reported")
	}
	for text, nodes := range c.nodesBy(version) {
		c.paragraph(w, "", "version "+text+": "+c.memberList(nodes, ", "))
	}
	c.deviceText(w)
	c.toleranceText(w)
	_, _ = fmt.Fprintln(w)
}
