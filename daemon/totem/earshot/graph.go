package earshot

import (
	"math/bits"
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
)

// graph says which of some nodes hear each other, by their places in the list.
type graph struct {
	nodes []totem.NodeID
	reps  []totem.NodeID // representatives of the last rings; zero where that is not known
	apart [][]bool
	votes map[totem.NodeID]uint32
}

func newGraph(nodes, reps []totem.NodeID) *graph {
	g := &graph{nodes: nodes, reps: reps, apart: make([][]bool, len(nodes))}
	for i := range g.apart {
		g.apart[i] = make([]bool, len(nodes))
	}
	return g
}

func (g *graph) cut(i, k int) { g.apart[i][k], g.apart[k][i] = true, true }

// part returns the set of a node: the largest one in which all hear all, or that of what the larger ones leave.
func (g *graph) part(id totem.NodeID) []totem.NodeID {
	left := make([]int, len(g.nodes))
	for i := range left {
		left[i] = i
	}
	for {
		best := g.keepMajority(g.preferred(left), left)
		set := make([]totem.NodeID, 0, len(best))
		for _, i := range best {
			set = append(set, g.nodes[i])
		}
		if slices.Contains(set, id) {
			return set
		}
		left = slices.DeleteFunc(left, func(i int) bool { return slices.Contains(best, i) })
	}
}

// preferred returns the largest set of these nodes in which all hear all; of equal ones that which comes from one ring.
func (g *graph) preferred(of []int) []int {
	best := g.largest(of)
	if g.oneRing(best) {
		return best
	}
	for first, i := range of {
		same := func(k int) bool { return g.reps[k] == g.reps[i] }
		if g.reps[i] == 0 || slices.ContainsFunc(of[:first], same) {
			continue
		}
		ring := slices.DeleteFunc(slices.Clone(of), func(k int) bool { return !same(k) })
		if len(ring) < len(best) {
			continue
		}
		if set := g.largest(ring); len(set) >= len(best) {
			return set
		}
	}
	return best
}

func (g *graph) oneRing(set []int) bool {
	return !slices.ContainsFunc(set, func(i int) bool { return g.reps[i] != g.reps[set[0]] || g.reps[i] == 0 })
}

// maxExact is how many nodes with a missing path are tried in all combinations. In a larger group those that most do not hear go first.
const maxExact = 20

// largest returns the largest set of these nodes in which all hear all; of equal ones that with the lowest numbers.
func (g *graph) largest(of []int) []int {
	var some []int // those that somebody does not hear
	for _, i := range of {
		if g.missing(i, of) > 0 {
			some = append(some, i)
		}
	}
	best := slices.Clone(of)
	for len(some) > maxExact {
		worst := slices.MaxFunc(some, func(a, b int) int {
			if d := g.missing(a, best) - g.missing(b, best); d != 0 {
				return d
			}
			return a - b
		})
		best = slices.DeleteFunc(best, func(i int) bool { return i == worst })
		some = slices.DeleteFunc(some, func(i int) bool { return i == worst || g.missing(i, best) == 0 })
	}
	keep := g.exact(some)
	return slices.DeleteFunc(best, func(i int) bool {
		k := slices.Index(some, i)
		return k >= 0 && keep&(1<<k) == 0
	})
}

func (g *graph) missing(i int, of []int) (n int) {
	for _, k := range of {
		if g.apart[i][k] {
			n++
		}
	}
	return n
}

// exact returns the largest set as bits, by trying each node with and without. The lowest is tried first, so of equal sets the first
// that is found counts.
func (g *graph) exact(nodes []int) uint32 {
	var hears [maxExact]uint32
	for i, a := range nodes {
		for k, b := range nodes {
			if i != k && !g.apart[a][b] {
				hears[i] |= 1 << k
			}
		}
	}
	var best uint32
	var try func(have, may uint32)
	try = func(have, may uint32) {
		if bits.OnesCount32(have)+bits.OnesCount32(may) <= bits.OnesCount32(best) {
			return
		}
		if may == 0 {
			best = have
			return
		}
		i := bits.TrailingZeros32(may)
		try(have|1<<i, may&hears[i])
		try(have, may&^(1<<i))
	}
	try(0, 1<<len(nodes)-1)
	return best
}
