package faults

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

func TestSequence(t *testing.T) {
	play := func(seed uint64) (log string) {
		down, mostDown := map[int]bool{}, 0
		s := Sequence{Seed: seed, Nodes: 3, Gap: func(r *rand.Rand) time.Duration { return Below(r, time.Second) }}
		for _, kind := range []fault.Kind{fault.Kill, fault.PowerOff, fault.Partition, fault.Reload} {
			s.Choices = append(s.Choices, Choice{kind, 1, 0, 5 * time.Second})
		}
		s.Start = func(f fault.Fault, _ *rand.Rand) Repair {
			log += fmt.Sprintln(f)
			switch {
			case f.Kind == fault.Reload:
				return nil
			case f.Kind == fault.Partition:
				if all := slices.Sorted(slices.Values(slices.Concat(f.Groups...))); fmt.Sprint(all) != "[1 2 3]" || !f.Blocks(0, f.Node, f.Peer) {
					t.Errorf("%v does not divide the nodes", f)
				}
				return func() bool { return true }
			case down[f.Node]:
				t.Errorf("%v: the node is already down", f)
			}
			down[f.Node] = true
			mostDown = max(mostDown, len(down))
			return func() bool { // takes two calls
				defer delete(down, f.Node)
				return !down[f.Node]
			}
		}
		for now := time.Duration(0); now < time.Minute || len(down) == 0; now += 10 * ms {
			s.Step(now)
		}
		if first, second := s.RepairAll(), s.RepairAll(); first == nil || second != nil || len(down) > 0 {
			t.Errorf("repairs: %v, then %v; still down: %v", first, second, down)
		}
		if len(s.Counts) != 3 || mostDown != 3 {
			t.Errorf("started %v, on at most %d nodes at a time", s.Counts, mostDown)
		}
		return log
	}
	if first := play(1); first != play(1) || first == play(2) {
		t.Error("the seed does not decide the sequence")
	}
}
