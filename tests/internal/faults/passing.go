package faults

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// DrawAny extends [Draw] by a writer, weighted votes and quorum devices. Even seeds have passing faults instead of lasting ones.
func DrawAny(seed uint64) Scenario {
	s, r := Draw(seed), rand.New(rand.NewPCG(seed, 0x70617373))
	if seed%2 == 0 {
		s.DrawPassing(r)
	}
	s.DrawWriter(r)
	switch r.IntN(6) {
	case 0:
		s.Votes = slices.Repeat([]int{1}, s.Nodes)
		s.Votes[pick(r, s.Writer-1, r.IntN(s.Nodes))] = pick(r, 2, s.Nodes)
	case 1:
		s.DrawDevice(r)
	}
	return s
}

// DrawPassing gives a cluster a fault that ends, and may return.
func (s *Scenario) DrawPassing(r *rand.Rand) {
	s.Faults = drawPassing(r, s.Nodes)
	s.drawEpisodes(r)
}

// DrawWriter prefers a faulty node.
func (s *Scenario) DrawWriter(r *rand.Rand) {
	s.Writer = 1 + r.IntN(s.Nodes)
	if faulty := s.Faulty(); len(faulty) > 0 {
		s.Writer = pick(r, faulty...)
	}
}

// DrawDevice adds a quorum device whose algorithm suits the number of nodes.
func (s *Scenario) DrawDevice(r *rand.Rand) {
	if s.Device = LMS; s.Nodes%2 == 0 {
		s.Device = pick(r, FFSplit, FFSplit, FFSplit, LMS)
	}
}

// Outages returns the classes of faults that are drawn only as passing ones.
func Outages() []fault.Kind {
	return []fault.Kind{fault.Isolate, fault.Pause, fault.Cut, fault.Partition}
}

func drawPassing(r *rand.Rand, nodes int) []fault.Fault {
	ids := r.Perm(nodes)
	for i := range ids {
		ids[i]++
	}
	kinds := slices.Concat(Kinds(), slices.Repeat(append(Outages(), fault.Loss), 3))
	if nodes >= 5 {
		kinds = append(kinds, slices.Repeat([]fault.Kind{fault.Partition}, 5)...)
	}
	f := drawFault(r, pick(r, kinds...), ids[0])
	switch f.Kind {
	case fault.Isolate:
		f.Direction = pick(r, fault.Both, fault.Inbound, fault.Outbound)
	case fault.Partition:
		minority, majority := ids[:nodes/2], ids[nodes/2:]
		slices.Sort(minority)
		slices.Sort(majority)
		f.Node, f.Groups = fault.AllNodes, [][]int{majority, minority}
	case fault.Cut:
		if f.Peer = ids[1]; r.IntN(2) == 0 {
			return []fault.Fault{f, {Kind: fault.Cut, Node: f.Peer, Peer: f.Node}}
		}
	}
	return []fault.Fault{f}
}

func (s *Scenario) drawEpisodes(r *rand.Rand) {
	tokens := func(percent ...time.Duration) time.Duration { return s.TokenTimeout() * pick(r, percent...) / 100 }
	switch r.IntN(3) {
	case 0:
		s.Length, s.Repeats = tokens(30, 60, 90), pick(r, 0, 3, 6)
	case 1:
		s.Length, s.Repeats = tokens(110, 140, 180), pick(r, 0, 0, 1, 3)
	default:
		s.Length, s.Repeats = tokens(240, 300, 450), pick(r, 0, 0, 1, 2)
	}
	s.Period = s.Length + tokens(100, 150, 300)
	s.Repeats = min(s.Repeats, int(time.Minute/s.Period)) // real clusters run these too
	s.Duration = (s.Episodes()[s.Repeats].To + s.StallLimit()).Round(time.Second)
}
