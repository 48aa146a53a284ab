package status

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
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
}

func (c *Cluster) tables(w io.Writer) {
	c.nodesTable(w)
	c.softwareText(w)
	c.linksTable(w)
	if len(c.Groups) > 0 {
		t := table(w, "GROUP", "MEMBER NODES")
		for _, g := range c.Groups {
			var on []string
			for _, m := range g.Members {
				on = append(on, c.name(m.Node))
			}
			row(t, printable(g.Name), strings.Join(on, " "))
		}
		t.Flush()
	}
	c.componentsTable(w)
	c.servicesTables(w)
	if len(c.Incidents) > 0 {
		c.incidentsTable(w)
	} else if len(c.Changes) > 0 {
		t := table(w, "RING", "FORMED", "OUTAGE", "CHANGE", "REASON")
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

func table(w io.Writer, heads ...string) *tabwriter.Writer {
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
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
	t := table(w, "NODE", "NAME", "STATE", "QUORUM", "RING", "TOKEN", "SENT/S", "RETRANS/S", "CLIENTS")
	for _, n := range c.Nodes {
		state := "member"
		if !n.Member {
			if state = "missing"; n.stopped() {
				state = "stopped"
			}
		}
		if !n.Answers {
			row(t, decimal(n.ID), n.Name, state, "-", "-", "-", "-", "-", "-")
			continue
		}
		quorum := "yes"
		if !n.Quorate {
			quorum = "no"
		}
		row(t, decimal(n.ID), n.Name, state, quorum, n.Ring, fmt.Sprintf("%.0f ms", n.Rotation), fmt.Sprintf("%.0f", n.Sent),
			fmt.Sprintf("%.0f", n.Again), clients(n.Clients))
	}
	t.Flush()
	fmt.Fprintln(w)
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

// linksTable is a matrix of latencies for each link. Large clusters get the links that are not well.
func (c *Cluster) linksTable(w io.Writer) {
	const widest = 12
	numbers := map[int]bool{}
	for _, n := range c.Nodes {
		for _, l := range n.Links {
			numbers[l.Number] = true
		}
	}
	if len(c.Nodes) > widest {
		return // the findings name them
	}
	for number := 0; len(numbers) > 0; number++ {
		if !numbers[number] {
			continue
		}
		delete(numbers, number)
		heads := []string{fmt.Sprintf("LINK %d", number)}
		for _, to := range c.Nodes {
			heads = append(heads, cmp.Or(to.Name, decimal(to.ID)))
		}
		t := table(w, heads...)
		for _, n := range c.Nodes {
			if !n.Answers {
				continue
			}
			cells := []string{cmp.Or(n.Name, decimal(n.ID))}
			for _, to := range c.Nodes {
				cells = append(cells, n.way(to.ID, number))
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
		return fmt.Sprintf("%.2f ms", float64(l.Latency)/1000)
	}
	return "-"
}
