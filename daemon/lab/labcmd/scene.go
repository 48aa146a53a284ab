//go:build linux

package labcmd

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// scene is the cluster at a moment.
type scene struct {
	nodes   int           // in all
	views   map[int]*view // what the nodes see whose daemons run; nil: not heard of yet
	network network
	links   int
	witness bool             // decides between two halves
	down    map[int]linkDown // what they say of their links; nil where links tell nothing (udp, udpu)
}

// joined tells whether two nodes hear each other on any link.
func (s *scene) joined(a, b int) bool {
	for l := range s.links {
		if s.network.connected(l, a, b) {
			return true
		}
	}
	return false
}

// rings returns the nodes by ring, those with a node of the lowest id first. It is settled if why is empty; otherwise why
// names one thing that has to change still. minor says that it may also stay so.
func (s *scene) rings() (rings [][]int, why string, minor bool) {
	complain := func(small bool, format string, args ...any) {
		if why == "" || minor && !small {
			why, minor = fmt.Sprintf(format, args...), small
		}
	}
	seen := map[string]bool{}
	for id := 1; id <= s.nodes; id++ {
		v, runs := s.views[id]
		if !runs {
			continue
		}
		if v == nil || !slices.Contains(v.Members, id) {
			complain(false, "the daemon of node %d has no ring yet", id)
			continue
		}
		for _, m := range v.Members {
			o, runs := s.views[m]
			switch {
			case m != id && !runs:
				complain(false, "node %d still sees node %d", id, m)
			case m != id && !s.joined(id, m):
				complain(false, "node %d still sees node %d, which it cannot reach", id, m)
			case o != nil && (o.Ring != v.Ring || !slices.Equal(o.Members, v.Members)):
				complain(false, "node %d sees %s, node %d sees %s", id, list(v.Members), m, list(o.Members))
			case o != nil && o.Quorate != v.Quorate:
				complain(false, "nodes %d and %d disagree on quorum", id, m)
			}
		}
		if !seen[v.Ring] {
			seen[v.Ring] = true
			rings = append(rings, v.Members)
		}
		// Votes arrive after the ring. Who changes votes by hand sees other results than one vote for each.
		if tie := s.witness && 2*len(v.Members) == s.nodes; !tie && s.nodes > 2 && v.Quorate != (2*len(v.Members) > s.nodes) {
			complain(true, "node %d has not counted all votes", id)
		}
	}
	for i, a := range rings {
		for _, b := range rings[i+1:] {
			if !slices.ContainsFunc(a, func(x int) bool {
				return slices.ContainsFunc(b, func(y int) bool { return !s.joined(x, y) })
			}) {
				complain(false, "nodes %s and %s have not merged", list(a), list(b))
			}
		}
	}
	return rings, why, minor
}

// unlinked returns what has to change still in what the nodes say of their links.
func (s *scene) unlinked() string {
	for id := range s.views {
		for peer := range s.views {
			for l := range s.links {
				if down := slices.Contains(s.down[id][l], peer); peer != id && down == s.network.connected(l, id, peer) {
					return fmt.Sprintf("node %d reports that link %d to node %d is %s", id, l, peer, map[bool]string{true: "down", false: "up"}[down])
				}
			}
		}
	}
	return ""
}

// wire is a link between two nodes, the lower one first.
type wire struct{ link, a, b int }

// mates tells whether two nodes are in one ring.
func (s *scene) mates(w wire) bool {
	return s.views[w.a] != nil && s.views[w.b] != nil && slices.Contains(s.views[w.a].Members, w.b)
}

// broken returns the links over which members of one ring do not reach each other, as either of them says.
func (s *scene) broken() []wire {
	var out []wire
	for l := range s.links {
		for a := 1; a <= s.nodes; a++ {
			for b := a + 1; b <= s.nodes; b++ {
				if w := (wire{l, a, b}); s.mates(w) && (slices.Contains(s.down[a][l], b) || slices.Contains(s.down[b][l], a)) {
					out = append(out, w)
				}
			}
		}
	}
	return out
}

// without returns the wires that are not in other.
func without(wires, other []wire) []wire {
	return slices.DeleteFunc(slices.Clone(wires), func(w wire) bool { return slices.Contains(other, w) })
}

// label writes wires by link: "link 0: 1-2 1-3, link 1: 1-2".
func label(wires []wire) string {
	var b strings.Builder
	last := -1
	for _, w := range wires {
		if w.link != last {
			fmt.Fprintf(&b, ", link %d:", w.link)
			last = w.link
		}
		fmt.Fprintf(&b, " %d-%d", w.a, w.b)
	}
	return strings.TrimPrefix(b.String(), ", ")
}

// summary says how the cluster is: "4 of 5 nodes, quorate".
func (s *scene) summary(rings [][]int) string {
	quorate := func(ring []int) string {
		if v := s.views[ring[0]]; v != nil && v.Quorate {
			return "quorate"
		}
		return "not quorate"
	}
	switch len(rings) {
	case 0:
		return "no node is running"
	case 1:
		return fmt.Sprintf("%d of %d nodes, %s", len(rings[0]), s.nodes, quorate(rings[0]))
	}
	parts := make([]string, len(rings))
	for i, r := range rings {
		parts[i] = fmt.Sprintf("%s %s", list(r), quorate(r))
	}
	return strings.Join(parts, " / ")
}

// change says what has become of the rings: "node 3 left after 0.21 s".
func change(before, after [][]int, took time.Duration) string {
	minus := func(a, b [][]int) []int {
		nodes := slices.Compact(slices.Sorted(slices.Values(slices.Concat(a...)))) // during a change, a node can be in two rings
		return slices.DeleteFunc(nodes, func(id int) bool { return slices.Contains(slices.Concat(b...), id) })
	}
	same := slices.EqualFunc(before, after, slices.Equal)
	out, in := minus(before, after), minus(after, before)
	what := "membership changed"
	switch {
	case same:
		return "membership unchanged"
	case len(after) > len(before) && len(before) > 0:
		what = "cluster partitioned"
	case len(after) == 0:
		what = "the last node left"
	case len(before) == 0:
		what = "ring formed"
	case len(after) < len(before) && len(out) == 0:
		what = "all partitions merged"
		if len(after) > 1 {
			what = "some partitions merged"
		}
	case len(out) > 0 && len(in) == 0:
		what = are(out) + " left"
	case len(in) > 0 && len(out) == 0:
		what = are(in) + " joined"
	}
	return what + " after " + seconds(took)
}

func are(ids []int) string {
	slices.Sort(ids)
	if len(ids) == 1 {
		return hostName(ids[0])
	}
	if last := len(ids) - 1; last > 0 && ids[last] == witnessID {
		return are(ids[:last]) + " and " + hostName(witnessID)
	}
	return "nodes " + list(ids) + ""
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.2f s", d.Seconds()) }
