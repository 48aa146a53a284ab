package sim

import (
	"math/rand/v2"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem"
)

// A cut is one direction in which nothing arrives: node to does not hear node from.
type cut struct{ from, to int }

// shapes are networks in which some nodes do not hear each other. Each takes nodes in random order, at least three.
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

// NewPartialPlan is a plan in which the network stays partial for minutes. Little else happens, so that it is the rings that do not
// last, one after the other, which show what nodes say of their quorum meanwhile.
func NewPartialPlan(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0x70617274))
	p := Plan{
		Seed: seed, Nodes: pick(r, 3, 3, 4, 4, 4, 5, 5, 6, 7), Trouble: between(r, time.Minute, 3*time.Minute).Round(time.Second),
		ColdStart: true, Clients: 1, Groups: 1, ClientStep: 2 * time.Second, Burst: 1, MaxSize: 300, LargeSize: 6 << 10,
		SlowFor: time.Second, SpyEvery: time.Second, SendJoinMs: pick(r, 0, 0, 0, 80), Maps: r.IntN(8) == 0,
		Calm: simnet.Conditions{Delay: between(r, 50*time.Microsecond, time.Millisecond)},
	}
	p.Calm.Jitter = p.Calm.Delay / 4
	p.Rough = p.Calm
	p.Rough.Loss = pick(r, 0.01, 0.1)
	token := pick(r, 300, 1000, 1000, 2300)
	for range p.Nodes {
		p.TokenMs, p.Rates = append(p.TokenMs, token), append(p.Rates, 1)
	}
	switch r.IntN(12) {
	case 0:
		p.WaitForAll = true
	case 1:
		p.AutoTieBreaker = true
	case 2:
		p.LastManStandingMs = 2000
	}
	for at := time.Second; at < p.Trouble; {
		last := between(r, 20*time.Second, 3*time.Minute).Round(time.Millisecond)
		nodes := r.Perm(p.Nodes)
		for i := range nodes {
			nodes[i]++
		}
		f := Fault{At: at, Kind: "silence", For: last}
		for _, c := range shapes[r.IntN(len(shapes))].cuts(r, nodes) {
			f.Groups = append(f.Groups, []int{c.from, c.to})
		}
		p.Story = append(p.Story, f)
		at += last + between(r, 100*time.Millisecond, 5*time.Second).Round(time.Millisecond)
	}
	if r.IntN(3) == 0 {
		d := draw{r, &p}
		for at := d.exp(20 * time.Second); at < p.Trouble; at += d.exp(20 * time.Second) {
			f := Fault{At: at, Kind: pick(r, "kill", "leave", "pause", "rough network", "clients die"), Node: 1 + r.IntN(p.Nodes)}
			if f.Kind == "pause" {
				d.pause(&f)
			} else {
				f.For = d.exp(5 * time.Second)
			}
			p.Story = append(p.Story, f)
		}
	}
	if r.IntN(3) == 0 {
		p.Transport, p.Links = "knet", 1 // relays
	}
	if r.IntN(4) == 0 {
		p.SilenceMs = pick(r, 1000, 2000)
	}
	return p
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
