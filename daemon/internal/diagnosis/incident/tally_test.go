package incident

import (
	"slices"
	"testing"
)

func TestBlameSparesHealthyNodes(t *testing.T) {
	silent := func(node, peer uint32) fact { return fact{Kind: factSilent, Node: node, Peer: peer} }
	works := func(node, peer uint32) fact { return fact{Kind: factReachable, Node: node, Peer: peer} }
	for name, x := range map[string]struct {
		facts []fact
		want  uint32
	}{
		"cut off":       {[]fact{silent(1, 3), works(1, 2), silent(2, 3), silent(3, 1), silent(3, 2)}, 3},
		"one path":      {[]fact{silent(1, 3), works(1, 2), silent(3, 1), works(3, 2)}, 0},
		"two sites":     {[]fact{silent(1, 4), works(1, 2), silent(2, 3), works(2, 1)}, 0},
		"whole network": {[]fact{silent(1, 2), silent(1, 3), silent(2, 3)}, 0},
		"only witness":  {[]fact{silent(1, 2), silent(1, 3)}, 0},
		"direct cable":  {[]fact{{Kind: factInterface, Node: 1}, {Kind: factInterface, Node: 2}}, 0},
	} {
		if got, _ := blame(x.facts); !slices.Equal(got, []uint32{x.want}) {
			t.Errorf("%s: blames %v, want %d", name, got, x.want)
		}
	}
}

func TestGapCountsOnceAndExpires(t *testing.T) {
	s := new(scripted).start()
	s.Receive(2, []byte(`{"gap":true,"token_seq":7,"facts":[{"kind":"silent","node":2,"peer":3}]}`))
	s.Receive(3, []byte(`{"gap":true,"token_seq":5,"facts":[{"kind":"paused","node":3}]}`))
	for _, recent := range []uint64{1, 0} {
		s.runFor(400)
		if c := s.tally.counts[3]; len(s.tally.counts) != 1 || c == nil || c.Total != 1 || c.Recent != recent {
			t.Errorf("got %+v of %d, want %d recent", c, len(s.tally.counts), recent)
		}
	}
}
