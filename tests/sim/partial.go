package sim

import (
	"math/rand/v2"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

// A cut is one direction in which nothing arrives: node to does not hear node from.
type cut struct{ from, to int }

// shapes are networks in which some nodes do not hear each other. Each takes nodes in random order.
var shapes = []struct {
	name string
	cuts func(r *rand.Rand, nodes []int) []cut
}{
	{"pair", func(_ *rand.Rand, n []int) []cut { return []cut{{n[0], n[1]}, {n[1], n[0]}} }},
	{"one way", func(_ *rand.Rand, n []int) []cut { return []cut{{n[0], n[1]}} }},
	{"mute", func(_ *rand.Rand, n []int) []cut { return cutsWhere(n, func(i, _ int) bool { return i == 0 }) }},
	{"deaf", func(_ *rand.Rand, n []int) []cut { return cutsWhere(n, func(_, k int) bool { return k == 0 }) }},
	{"chain", func(_ *rand.Rand, n []int) []cut {
		return cutsWhere(n, func(i, k int) bool { return i-k > 1 || k-i > 1 })
	}},
	{"star", func(_ *rand.Rand, n []int) []cut { return cutsWhere(n, func(i, k int) bool { return i > 0 && k > 0 }) }},
	// The first node is in both halves.
	{"bridge", func(_ *rand.Rand, n []int) []cut {
		return cutsWhere(n, func(i, k int) bool { return i > 0 && k > 0 && i%2 != k%2 })
	}},
	{"some", func(r *rand.Rand, n []int) []cut {
		part := pick(r, 0.1, 0.3, 0.6)
		return cutsWhere(n, func(int, int) bool { return r.Float64() < part })
	}},
}

// cutsWhere are the directions, by places in the list, that are cut.
func cutsWhere(nodes []int, is func(from, to int) bool) (list []cut) {
	for i, a := range nodes {
		for k, b := range nodes {
			if i != k && is(i, k) {
				list = append(list, cut{a, b})
			}
		}
	}
	return list
}

// partialFaults keeps the network partial for a minute or two. Little else happens, so that it is the rings that do not
// last, one after the other, which show what nodes say of their quorum meanwhile.
func (d *draw) partialFaults() {
	p := d.p
	p.Trouble = between(d.Rand, time.Minute, 2*time.Minute).Round(time.Second)
	for at := time.Second; at < p.Trouble; {
		f := Fault{At: at, Kind: "silence", For: between(d.Rand, 20*time.Second, 2*time.Minute).Round(time.Millisecond)}
		for _, c := range pick(d.Rand, shapes...).cuts(d.Rand, d.someNodes(p.Nodes)) {
			f.Groups = append(f.Groups, []int{c.from, c.to})
		}
		p.Story = append(p.Story, f)
		at += f.For + between(d.Rand, 100*time.Millisecond, 5*time.Second).Round(time.Millisecond)
	}
	if p.FaultEvery, p.FaultFor = 20*time.Second, 5*time.Second; d.oneIn(3) {
		p.Faults = map[string]float64{"kill": 1, "leave": 1, "pause": 1, "rough network": 1, "clients die": 1}
	}
	d.changes()
	p.Story = append(p.Story, p.story(p.Seed)...)
}

// silence makes the first node of each group unheard by the second.
func (c *Cluster) silence(_ *host, f *Fault) func() {
	set := func(cut bool) {
		for _, g := range f.Groups {
			if len(g) == 2 && g[0] >= 1 && g[1] >= 1 && max(g[0], g[1]) <= len(c.hosts) {
				c.net.Cut(totem.NodeID(g[0]), totem.NodeID(g[1]), cut)
			}
		}
	}
	c.log(nil, "silence", "%v", f.Groups)
	set(true)
	return func() { set(false) }
}
