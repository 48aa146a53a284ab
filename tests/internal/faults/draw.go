package faults

import (
	"math/rand/v2"
	"slices"
	"time"
)

const ms = time.Millisecond

// Draw returns the scenario of a seed.
func Draw(seed uint64) Scenario {
	r := rand.New(rand.NewPCG(seed, 0x6661756c7473))
	s := Scenario{
		Seed:      seed,
		Nodes:     pick(r, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7),
		Transport: pick(r, "knet", "knet", "knet", "knet", "knet", "knet", "knet", "udpu", "udpu", "udp"),
		Token:     pick(r, time.Second, 3*time.Second),
		Traffic: pick(r, Steady(200), Steady(1000), Steady(3000), Steady(10_000), Steady(60_000), Steady(100_000),
			Pmxcfs(), Pmxcfs(), Pacemaker(), DLM()),
	}
	if r.IntN(4) == 0 {
		for _, i := range r.Perm(s.Nodes)[:1+r.IntN(s.Nodes-1)] {
			s.CNodes = append(s.CNodes, i+1)
		}
		slices.Sort(s.CNodes)
	}

	kinds := append(Kinds(), Loss, Loss, Loss, Flap, Flap)
	first := drawFault(r, pick(r, kinds...), 1+r.IntN(s.Nodes))
	s.Faults = []Fault{first}
	if first.Kind == HungDisk {
		// The daemon writes to its disk only when the membership changes.
		kinds = []Kind{Flap}
	}
	if first.Kind == HungDisk || r.IntN(3) == 0 {
		node := first.Node
		if node == AllNodes || s.Nodes >= 5 {
			node = 1 + r.IntN(s.Nodes)
		}
		kinds = slices.DeleteFunc(kinds, func(k Kind) bool { return k == first.Kind && (node == first.Node || k == Clone) })
		s.Faults = append(s.Faults, drawFault(r, pick(r, kinds...), node))
	}

	// Long enough for several membership changes, and for the second failure of a flapping node.
	s.Duration = max(40*time.Second, 3*s.StallLimit())
	for _, f := range s.Faults {
		s.Duration = max(s.Duration, f.Period+s.StallLimit())
	}
	s.Duration = s.Duration.Round(time.Second)
	return s
}

func drawFault(r *rand.Rand, kind Kind, node int) Fault {
	f := Fault{Kind: kind, Node: node}
	switch kind {
	case Loss:
		f.Percent = pick(r, 1, 2, 5, 10, 15, 20, 30, 40, 50, 70, 90)
		f.Direction = pick(r, Both, Inbound, Outbound)
	case Flap:
		f.Period = time.Duration(pick(r, 1, 2, 3, 5, 8, 12, 20, 30, 60)) * time.Second
		f.Down = f.Period * time.Duration(pick(r, 10, 25, 50, 75, 90)) / 100
	case Delay, Jitter:
		f.Delay = pick(r, 5*ms, 15*ms, 33*ms, 75*ms, 150*ms, 300*ms)
	case Narrow:
		f.BitsPerSecond = pick(r, 256_000, 1_000_000, 4_000_000, 10_000_000)
		f.Delay = pick(r, 100*ms, 300*ms, 1000*ms)
	case Saturated:
		f.BitsPerSecond = pick(r, 10_000_000, 100_000_000)
		f.Delay = pick(r, 20*ms, 100*ms, 400*ms)
		f.Percent = pick(r, 102, 110, 150)
		f.Direction = pick(r, Both, Inbound, Outbound)
	case SlowCPU:
		f.Period = pick(r, 100*ms, 500*ms, 2000*ms)
		f.Down = f.Period * time.Duration(pick(r, 50, 80, 95)) / 100
	case Clone:
		f.SameAddress = r.IntN(2) == 0
	}
	if (kind == Loss || kind == Delay || kind == Jitter) && r.IntN(5) == 0 {
		f.Node, f.Direction = AllNodes, Both
	}
	return f
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }
