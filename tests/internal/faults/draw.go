package faults

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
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
		Traffic:   DrawTraffic(r),
	}
	if r.IntN(4) == 0 {
		for _, i := range r.Perm(s.Nodes)[:1+r.IntN(s.Nodes-1)] {
			s.CNodes = append(s.CNodes, i+1)
		}
		slices.Sort(s.CNodes)
	}
	s.DrawLasting(r)
	return s
}

// DrawTraffic returns a traffic pattern.
func DrawTraffic(r *rand.Rand) Traffic {
	return pick(r, Steady(200), Steady(1000), Steady(3000), Steady(10_000), Steady(60_000), Steady(100_000),
		Pmxcfs(), Pmxcfs(), Pacemaker(), DLM())
}

// DrawLasting gives a cluster one or two faults that last until the end.
func (s *Scenario) DrawLasting(r *rand.Rand) {
	kinds := append(Kinds(), fault.Loss, fault.Loss, fault.Loss, fault.Flap, fault.Flap)
	first := drawFault(r, pick(r, kinds...), 1+r.IntN(s.Nodes))
	s.Faults = []fault.Fault{first}
	if first.Kind == fault.HungDisk {
		// The daemon writes to its disk only when the membership changes.
		kinds = []fault.Kind{fault.Flap}
	}
	if first.Kind == fault.HungDisk || r.IntN(3) == 0 {
		node := first.Node
		if node == fault.AllNodes || s.Nodes >= 5 {
			node = 1 + r.IntN(s.Nodes)
		}
		kinds = slices.DeleteFunc(kinds, func(k fault.Kind) bool { return k == first.Kind && (node == first.Node || k == fault.Clone) })
		s.Faults = append(s.Faults, drawFault(r, pick(r, kinds...), node))
	}

	// Long enough for several membership changes, and for the second failure of a flapping node.
	s.Duration = max(40*time.Second, 3*s.StallLimit())
	for _, f := range s.Faults {
		s.Duration = max(s.Duration, f.Period+s.StallLimit())
	}
	s.Duration = s.Duration.Round(time.Second)
}

func drawFault(r *rand.Rand, kind fault.Kind, node int) fault.Fault {
	f := fault.Fault{Kind: kind, Node: node}
	switch kind {
	case fault.Loss:
		f.Percent = pick[float64](r, 1, 2, 5, 10, 15, 20, 30, 40, 50, 70, 90)
		f.Direction = pick(r, fault.Both, fault.Inbound, fault.Outbound)
	case fault.Flap:
		f.Period = time.Duration(pick(r, 1, 2, 3, 5, 8, 12, 20, 30, 60)) * time.Second
		f.Down = f.Period * time.Duration(pick(r, 10, 25, 50, 75, 90)) / 100
	case fault.Delay, fault.Jitter:
		f.Delay = pick(r, 5*ms, 15*ms, 33*ms, 75*ms, 150*ms, 300*ms)
	case fault.Narrow:
		f.BitsPerSecond = pick(r, 256_000, 1_000_000, 4_000_000, 10_000_000)
		f.Delay = pick(r, 100*ms, 300*ms, 1000*ms)
	case fault.Saturated:
		f.BitsPerSecond = pick(r, 10_000_000, 100_000_000)
		f.Delay = pick(r, 20*ms, 100*ms, 400*ms)
		f.Percent = pick[float64](r, 102, 110, 150)
		f.Direction = pick(r, fault.Both, fault.Inbound, fault.Outbound)
	case fault.SlowCPU:
		f.Period = pick(r, 100*ms, 500*ms, 2000*ms)
		f.Down = f.Period * time.Duration(pick(r, 50, 80, 95)) / 100
	case fault.Clone:
		f.SameAddress = r.IntN(2) == 0
	}
	if (kind == fault.Loss || kind == fault.Delay || kind == fault.Jitter) && r.IntN(5) == 0 {
		f.Node, f.Direction = fault.AllNodes, fault.Both
	}
	return f
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// Kinds returns the classes of lasting faults. Their order decides what a seed draws.
func Kinds() []fault.Kind {
	return []fault.Kind{fault.Loss, fault.Flap, fault.Delay, fault.Jitter, fault.Narrow, fault.Saturated, fault.SlowCPU, fault.HungDisk, fault.Clone}
}
