package status

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"
)

const (
	// mostAlike is the number of similar findings that people get one by one.
	mostAlike = 5
	// mostNodeRows is the size of the largest cluster that has a row for each node on a terminal.
	mostNodeRows = 24
)

// condense merges each long series of similar findings, which would bury the others. It is for display only: health, mutes and
// JSON use the original list.
func (c *Cluster) condense(list []Finding) []Finding {
	names := map[string]bool{}
	for _, n := range c.Nodes {
		names[n.Name] = true
	}
	kinds, alike := make([]string, len(list)), map[string][]Finding{}
	for i, f := range list {
		kinds[i] = f.kind(names)
		alike[kinds[i]] = append(alike[kinds[i]], f)
	}
	short, merged := []Finding{}, map[string]bool{}
	for i, f := range list {
		switch series := alike[kinds[i]]; {
		case len(series) <= mostAlike:
			short = append(short, f)
		case merged[kinds[i]]:
		case f.aboutLinks():
			short = append(short, c.mergeLinks(series)...)
		default:
			short = append(short, c.merge(series))
		}
		merged[kinds[i]] = true
	}
	return short
}

func (f *Finding) aboutLinks() bool { return f.ID == "link-down" || f.ID == "link-lossy" }

// kind is equal for findings that differ only in node names and numbers.
func (f *Finding) kind(names map[string]bool) string {
	text := f.Why + " " + f.Do
	if !f.aboutLinks() {
		text += " " + f.What
	}
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,;()", r) })
	words = slices.DeleteFunc(words, func(w string) bool { return names[w] || names[strings.TrimSuffix(w, ":")] })
	text = strings.Join(strings.FieldsFunc(strings.Join(words, " "), unicode.IsDigit), "")
	return fmt.Sprintln(f.ID, f.Severity, f.Muted, f.MutedUntil, text)
}

// merge has the first finding stand for all.
func (c *Cluster) merge(series []Finding) Finding {
	f := series[0]
	f.Nodes = nil
	for _, other := range series {
		f.Nodes = append(f.Nodes, other.Nodes...)
	}
	f.Nodes = slices.Compact(slices.Sorted(slices.Values(f.Nodes)))
	f.What = fmt.Sprintf("%s; one of %d similar findings", f.What, len(series))
	if len(f.Nodes) > 0 {
		f.What += ", on " + c.abbreviated(f.Nodes, ", ")
	}
	f.Do += " corosyncctl status --json lists each finding."
	return f
}

// mergeLinks describes each link by itself, so that a failed switch does not hide a bad cable of another link.
func (c *Cluster) mergeLinks(series []Finding) (list []Finding) {
	faults := c.linkFaults()
	wires, state := faults.down, "down"
	if series[0].ID == "link-lossy" {
		wires, state = faults.lossy, "losing packets"
	}
	pairs := map[wire]bool{}
	for _, f := range series {
		for _, peer := range f.Nodes[1:] {
			pairs[wire{a: min(f.Nodes[0], peer), b: max(f.Nodes[0], peer)}] = true
		}
	}
	byLink := map[int]map[wire]float64{}
	for w, value := range wires {
		if pairs[wire{a: w.a, b: w.b}] {
			if byLink[w.link] == nil {
				byLink[w.link] = map[wire]float64{}
			}
			byLink[w.link][w] = value
		}
	}
	add := func(nodes []uint32, subject, scope string, most float64) {
		f := series[0]
		if f.Nodes, f.What = nodes, subject+" "+state+scope; f.ID == "link-lossy" {
			f.What += fmt.Sprintf(": up to %.0f%%%s", 100*most, faults.since)
		}
		list = append(list, f)
	}
	for _, link := range slices.Sorted(maps.Keys(byLink)) {
		first, faulty, all := len(list), len(byLink[link]), c.members()*(c.members()-1)/2
		var hubs []uint32
		worst := 0.0
		c.byNode(byLink[link], func(nodes []uint32, links string, most float64) {
			hubs, worst = append(hubs, nodes[0]), max(worst, most)
			add(nodes, links, "", most)
		})
		if len(hubs) <= mostAlike {
			continue
		}
		list = list[:first]
		slices.Sort(hubs)
		scope := fmt.Sprintf(" between %d of %d pairs of members", faulty, all)
		if faulty == all {
			scope = " between all members"
		} else if 2*len(hubs) <= c.members() {
			scope += ", each with one of " + c.names(hubs)
		}
		add(hubs, fmt.Sprintf("link %d is", link), scope, worst)
	}
	return list
}

// nodesSummary replaces the table of nodes with one row for each state, because a terminal would show only its end.
func (c *Cluster) nodesSummary(w io.Writer) {
	const mostNames = 8
	t := c.table(w, "NODES", "STATE", "QUORUM", "RING", "TOKEN", "SENT/S", "RETRANS/S")
	for _, ids := range c.nodesBy(func(n *Node) string { return fmt.Sprint(n.cells()[2:5]) }) {
		var nodes []*Node
		for _, id := range ids {
			nodes = append(nodes, c.Node(id))
		}
		// span names the node with the highest value if that stands out.
		span := func(unit string, value func(*Node) float64) string {
			slices.SortStableFunc(nodes, func(a, b *Node) int { return cmp.Compare(value(a), value(b)) })
			top := nodes[len(nodes)-1]
			low, high := fmt.Sprintf("%.0f", value(nodes[0])), fmt.Sprintf("%.0f", value(top))
			switch {
			case !top.Answers:
				return "-"
			case low == high:
				return high + unit
			case value(top) > 2*value(nodes[len(nodes)-2]):
				unit += " (" + top.called() + ")"
			}
			return low + "-" + high + unit
		}
		who := fmt.Sprintf("%d nodes", len(ids))
		if len(ids) <= mostNames {
			who = c.names(ids)
		}
		row(t, slices.Concat([]string{who}, nodes[0].cells()[2:5], []string{
			span(" ms", func(n *Node) float64 { return n.Rotation }),
			span("", func(n *Node) float64 { return n.Sent }),
			span("", func(n *Node) float64 { return n.Again }),
		})...)
	}
	_ = t.Flush()
	c.sitesText(w)
	c.paragraph(w, "", "For a row per node: corosyncctl status | less")
	_, _ = fmt.Fprintln(w)
}
