//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/seed"
)

// The clique rule applies just before the consensus timeout, on all nodes at about the same time.
func TestBrokenPathEvictsOneNode(t *testing.T) {
	t.Parallel()
	seed.Each(t, 0, 24, func(t *testing.T, n uint64) {
		nodes := 3 + int(n%3)
		from := 1 + int(n/12)%nodes
		s := passing(nodes, fault.Fault{Kind: fault.Cut, Node: from, Peer: from%nodes + 1}, 1, 0, 0)
		if n/3%2 == 0 {
			s.Faults = append(s.Faults, fault.Fault{Kind: fault.Cut, Node: from%nodes + 1, Peer: from})
		}
		s.Seed, s.Transport, s.Token, s.Traffic.Interval = n, "udpu", time.Duration(1+n/6%2*2)*time.Second, time.Second
		s.Duration = s.StallLimit() + 3*time.Second
		if _, a := available(t, s); a.lostQuorum || a.score.Resets.Hosts().Len() > 1 {
			t.Errorf("%v: %v", s, a.score)
		}
	})
}
