package status

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
)

func latency(microseconds uint32) string { return fmt.Sprintf("%.2f ms", float64(microseconds)/1000) }

// linkSummary has one row for each link, which covers both directions between all members.
func (c *Cluster) linkSummary(w io.Writer) {
	type path struct {
		from uint32
		Link
	}
	paths := map[int][]path{}
	for _, n := range c.Nodes {
		for _, l := range n.Links {
			if to := c.Node(l.To); to != nil && to.Member {
				paths[l.Number] = append(paths[l.Number], path{n.ID, l})
			}
		}
	}
	if len(paths) == 0 {
		return
	}
	t := c.table(w, "LINK", "PATHS UP", "MEDIAN", "MAX", "MAX LOSS", "SLOWEST PATH")
	for _, number := range slices.Sorted(maps.Keys(paths)) {
		up := slices.DeleteFunc(paths[number], func(p path) bool { return !p.Up })
		count := fmt.Sprintf("%d of %d", len(up), len(paths[number]))
		if len(up) == 0 {
			row(t, fmt.Sprint(number), count, "-", "-", "-", "-")
			continue
		}
		slices.SortStableFunc(up, func(a, b path) int { return cmp.Compare(b.Latency, a.Latency) })
		loss := slices.MaxFunc(up, func(a, b path) int { return cmp.Compare(a.Lost, b.Lost) }).Lost
		row(t, fmt.Sprint(number), count, latency(up[len(up)/2].Latency), latency(up[0].Latency), fmt.Sprintf("%.0f%%", 100*loss),
			c.name(up[0].from)+" to "+c.name(up[0].To))
	}
	_ = t.Flush()
	_, _ = fmt.Fprintln(w)
}

// linkQuality returns the mean latency in milliseconds and the mean loss in percent to the node's peers, each for the link
// where it is highest. A maximum would not single out a faulty node, because every other node has a path to it.
func (n *Node) linkQuality() (millis, percent float64, measured bool) {
	type sum struct{ paths, millis, percent float64 }
	sums := map[int]sum{}
	for _, l := range n.Links {
		if s := sums[l.Number]; l.Up {
			sums[l.Number] = sum{s.paths + 1, s.millis + float64(cmp.Or(l.roundTrip, l.Latency))/1000, s.percent + 100*l.Lost}
		}
	}
	for _, s := range sums {
		millis, percent = max(millis, s.millis/s.paths), max(percent, s.percent/s.paths)
	}
	return millis, percent, len(sums) > 0
}
