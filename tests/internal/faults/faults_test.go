package faults

import (
	"reflect"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

func TestDrawIsRepeatableAndLeavesAMajority(t *testing.T) {
	for seed := range uint64(5000) {
		s := Draw(seed)
		if !reflect.DeepEqual(s, Draw(seed)) {
			t.Fatalf("seed %d gives two scenarios", seed)
		}
		if healthy := len(s.Healthy()); healthy == 0 || s.Nodes > 2 && 2*healthy <= s.Nodes {
			t.Fatalf("seed %d has no healthy majority: %v", seed, s)
		}
		if len(s.CNodes) >= s.Nodes || s.Traffic.Interval >= StallThreshold {
			t.Fatalf("seed %d measures nothing: %v", seed, s)
		}
	}
}

func TestHundredSeedsCoverAllKinds(t *testing.T) {
	seen := map[fault.Kind]int{}
	for seed := uint64(1); seed <= 100; seed++ {
		t.Log(seed, Draw(seed))
		for _, f := range Draw(seed).Faults {
			seen[f.Kind]++
		}
	}
	for _, kind := range Kinds() {
		if seen[kind] < 3 {
			t.Errorf("%s occurs %d times", kind, seen[kind])
		}
	}
}

func TestMeasureGaps(t *testing.T) {
	const s = time.Second
	for want, deliveries := range map[Gaps][]time.Duration{
		{10 * s, 10 * s}: nil,
		{7 * s, 9 * s}:   {s, 12 * s, 13 * s, 30 * s},
		{8 * s, 8 * s}:   {10*s + StallThreshold, 18*s + StallThreshold},
	} {
		if got := MeasureGaps(deliveries, 10*s, 20*s); got != want {
			t.Errorf("%v: got %v, want %v", deliveries, got, want)
		}
	}
}

func TestHundredSeedsCoverPassingFaults(t *testing.T) {
	seen := map[any]int{}
	for seed := uint64(1); seed <= 100; seed++ {
		s := DrawAny(seed)
		t.Log(seed, s)
		if s.Passing() != (seed%2 == 0) || s.Episodes()[s.Repeats].To > s.Duration {
			t.Errorf("seed %d: %v", seed, s)
		}
		seen[s.Faults[0].Kind]++
		seen[s.Device]++
		seen["weighted"] += len(s.Votes)
		if s.Has(fault.Partition) && len(s.Faulty()) > 1 {
			seen["minority of several"]++
		}
	}
	for _, want := range []any{fault.Isolate, fault.Pause, fault.Cut, FFSplit, LMS, "weighted", "minority of several"} {
		if seen[want] == 0 {
			t.Errorf("%v does not occur", want)
		}
	}
}

func TestOverlappingDisturbancesMerge(t *testing.T) {
	s := Scenario{Duration: 11, Faults: []fault.Fault{{Period: 5, Down: 2}, {Period: 7, Down: 1}}}
	if got, want := s.Disturbances(0), []Span{{0, 2}, {5, 8}, {10, 11}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
