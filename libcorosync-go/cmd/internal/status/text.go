package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/internal/termtext"
)

// Limits of what is shown as text. JSON has all.
const (
	shownChanges = 5
	shownClients = 4
)

// Text writes the view as tables.
func (c *Cluster) Text(w io.Writer) {
	c.summaryText(w)
	fmt.Fprintln(w)
	c.tables(w)
	c.findingsText(w, c.Findings, false)
	if c.width > 0 { // the first lines have probably scrolled away
		fmt.Fprintln(w)
		c.summaryText(w)
	}
}

func (c *Cluster) tables(w io.Writer) {
	if c.width > 0 {
		c = c.withShortNames()
	}
	c.nodesTable(w)
	c.clientsText(w)
	c.softwareText(w)
	c.linksTable(w)
	if len(c.Groups) > 0 {
		t := c.table(w, "GROUP", "MEMBER NODES")
		for _, g := range c.Groups {
			var on []uint32
			for _, m := range g.Members {
				on = append(on, m.Node)
			}
			row(t, c.groupLabel(g.Name), c.memberList(on, " "))
		}
		t.Flush()
		fmt.Fprintln(w)
	}
	c.componentsTable(w)
	c.servicesTables(w)
	if len(c.Incidents) > 0 {
		c.incidentsTable(w)
	} else if len(c.Changes) > 0 {
		t := c.table(w, "RING", "FORMED", "OUTAGE", "CHANGE", "REASON")
		for _, x := range c.Changes[:min(len(c.Changes), shownChanges)] {
			var what []string
			if len(x.Joined) > 0 {
				what = append(what, "+ "+c.names(x.Joined))
			}
			if len(x.Left) > 0 {
				what = append(what, "- "+c.names(x.Left))
			}
			row(t, x.Ring, x.Time.Format(time.DateTime), (time.Duration(x.Took) * time.Millisecond).String(), cmp.Or(strings.Join(what, "  "), "same members"), x.Reason)
		}
		t.Flush()
	}
}

func (c *Cluster) table(w io.Writer, heads ...string) *termtext.Table {
	t := termtext.NewTable(w, c.width)
	row(t, heads...)
	return t
}

func row(w io.Writer, cells ...string) {
	safe := make([]string, len(cells))
	for i, cell := range cells {
		safe[i] = printable(cell)
	}
	fmt.Fprintln(w, strings.Join(safe, "\t"))
}

// printable keeps a name from writing to the terminal.
func printable(s string) string { return tool.Printable(s) }

func (c *Cluster) nodesTable(w io.Writer) {
	if c.width > 0 && len(c.Nodes) > mostNodeRows {
		c.nodesSummary(w)
		return
	}
	heads := []string{"NODE", "NAME", "STATE", "QUORUM", "RING", "TOKEN", "SENT/S", "RETRANS/S", "CLIENTS"}
	if c.width > 0 {
		heads = heads[:len(heads)-1] // see clientsText
	}
	withSite := func(cells []string, site string) []string {
		if c.hasNodeSites() {
			return slices.Concat(cells[:2], []string{site}, cells[2:])
		}
		return cells
	}
	t := c.table(w, withSite(heads, "SITE")...)
	for _, n := range c.Nodes {
		row(t, withSite(n.cells()[:len(heads)], cmp.Or(n.Site, "-"))...)
	}
	t.Flush()
	fmt.Fprintln(w)
}

// cells returns the node's row in the table of nodes.
func (n *Node) cells() []string {
	state := "member"
	if !n.Member {
		if state = "missing"; n.stopped() {
			state = "stopped"
		}
	}
	quorum := "yes"
	if !n.Quorate {
		quorum = "no"
	}
	cells := []string{decimal(n.ID), n.Name, state, "-", "-", "-", "-", "-", "-"}
	if n.Answers {
		cells = append(cells[:3], quorum, n.Ring, fmt.Sprintf("%.0f ms", n.Rotation), fmt.Sprintf("%.0f", n.Sent),
			fmt.Sprintf("%.0f", n.Again), clients(n.Clients))
	}
	return cells
}

// clientsText replaces the column of clients on a terminal. Most nodes have the same ones.
func (c *Cluster) clientsText(w io.Writer) {
	for text, nodes := range c.nodesBy(func(n *Node) string { return clients(n.Clients) }) {
		if c.width > 0 && text != clients(nil) {
			c.paragraph(w, "", "clients on "+c.memberList(nodes, ", ")+": "+text)
		}
	}
}

// clients names programs with the number of their connections, and those that lag behind.
func clients(list []Client) string {
	var names []string
	count, lag := map[string]int{}, map[string]uint32{}
	for _, c := range list {
		if count[c.Program] == 0 {
			names = append(names, c.Program)
		}
		count[c.Program]++
		lag[c.Program] += c.Queued
	}
	var texts []string
	for _, name := range names {
		text := printable(name)
		if count[name] > 1 {
			text += fmt.Sprintf(" x%d", count[name])
		}
		if lag[name] > 0 {
			text += fmt.Sprintf(" (%d events queued)", lag[name])
		}
		texts = append(texts, text)
	}
	if len(texts) > shownClients {
		texts = append(texts[:shownClients], fmt.Sprintf("%d more", len(texts)-shownClients))
	}
	return cmp.Or(strings.Join(texts, ", "), "none")
}

// linksTable is a matrix of latencies for each link. Large clusters get a summary, and so does a terminal that the
// matrices would fill.
func (c *Cluster) linksTable(w io.Writer) {
	const widest, mostRows, longestHeading = 12, 24, 12
	numbers := map[int]bool{}
	for _, n := range c.Nodes {
		for _, l := range n.Links {
			numbers[l.Number] = true
		}
	}
	if len(c.Nodes) > widest || c.width > 0 && len(numbers)*len(c.Nodes) > mostRows {
		c.linkSummary(w)
		return
	}
	heading := func(n *Node) string { return cmp.Or(n.Name, decimal(n.ID)) }
	if c.width > 0 && slices.ContainsFunc(c.Nodes, func(n *Node) bool { return len(n.Name) > longestHeading }) {
		heading = func(n *Node) string { return "node " + decimal(n.ID) }
	}
	for number := 0; len(numbers) > 0; number++ {
		if !numbers[number] {
			continue
		}
		delete(numbers, number)
		heads := []string{fmt.Sprintf("LINK %d", number)}
		for _, to := range c.Nodes {
			heads = append(heads, heading(to))
		}
		t := c.table(w, heads...)
		for _, n := range c.Nodes {
			if !n.Answers {
				continue
			}
			cells := []string{heading(n)}
			for _, to := range c.Nodes {
				cell := n.way(to.ID, number)
				if _, loss, lossy := strings.Cut(cell, ", "); lossy && c.width > 0 {
					cell = loss // both figures would double the width of the column
				}
				cells = append(cells, cell)
			}
			row(t, cells...)
		}
		t.Flush()
		fmt.Fprintln(w)
	}
}

const down = "DOWN"

// way describes the link to another node in a word.
func (n *Node) way(to uint32, number int) string {
	for _, l := range n.Links {
		if l.To != to || l.Number != number {
			continue
		}
		switch {
		case !l.Up:
			return down
		case l.Lost > lossyPart:
			return fmt.Sprintf("%.2f ms, %.0f%% loss", float64(l.Latency)/1000, 100*l.Lost)
		}
		return latency(l.Latency)
	}
	return "-"
}
