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
