package srp

import (
	"math"
	"testing"
)

func TestRingNumbersWithoutAQuorumDevice(t *testing.T) {
	var c Config
	expect(t, "first, alone", c.distinctRingSeq(5, nodeSet{1}, nil, false), 5)
	expect(t, "first, with others", c.distinctRingSeq(5, nodeSet{1, 2}, nil, false), 9)
	expect(t, "grown", c.distinctRingSeq(9, nodeSet{1, 2}, nodeSet{1}, false), 9)
	expect(t, "alone again", c.distinctRingSeq(13, nodeSet{1}, nodeSet{1, 2}, false), 13)
	expect(t, "alone after a mixed ring", c.distinctRingSeq(13, nodeSet{1}, nodeSet{1, 2}, true), 77)
}

func TestKindsOfRingShareNoNumber(t *testing.T) {
	c, last, kinds := Config{QuorumDevice: true}, nodeSet{1, 2, 3}, map[uint64]string{}
	for from := uint64(math.MaxUint64 - 200); from != 200; from++ {
		for kind, members := range map[string]nodeSet{"alone": {1}, "continued": {1, 2}, "grown": {1, 4}} {
			seq := c.distinctRingSeq(from, members, last, false)
			if other, used := kinds[seq]; used && other != kind || seq-from >= blockRings*ringStep || (seq-from)%ringStep != 0 {
				t.Fatalf("%s from %d: got %d, which is also used for %q", kind, from, seq, other)
			}
			kinds[seq] = kind
		}
	}
}

func TestRingNumbersAfterAMergeAreConsecutive(t *testing.T) {
	c := Config{QuorumDevice: true}
	seq := c.distinctRingSeq(41, nodeSet{1, 2, 3}, nodeSet{1}, false)
	for range 14 {
		seq += ringStep
		expect(t, "next", c.distinctRingSeq(seq, nodeSet{1, 2}, nodeSet{1, 2, 3}, false), seq)
	}
}
