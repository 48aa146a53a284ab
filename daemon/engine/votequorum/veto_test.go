package votequorum

import "testing"

// The other nodes may have had quorum during the veto, and hold the tie breaker.
func TestVetoedRingGetsNoTieBreaker(t *testing.T) {
	c, vetoed := newCluster(t, 4, keys{"quorum.auto_tie_breaker": on}), true
	for _, e := range c.engines {
		e.Veto = func() bool { return vetoed }
	}
	c.Form(2, 3, 4)
	vetoed = false
	if c.Form(2, 3); c.numbers(2).flags&fQ != 0 {
		t.Error("half of the nodes have quorum without the lowest")
	}
}
