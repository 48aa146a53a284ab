package sim

import (
	"fmt"
)

// expect checks a condition for the duration of f.
func (n *serviceNode) expect(f *Fault, property string, holds func() bool, failure string) func() {
	s, begin := n.s, n.s.world.Now()
	s.every(superviseInterval, func() bool {
		if s.since(begin) > f.For {
			return false
		}
		ok := holds()
		if !ok {
			s.violate(property, "%v %s: %s", n, failure, s.describe())
		}
		return ok
	})
	return nil
}

// expectProgress requires that the node's client waits at most f.Time for its next acknowledgement.
func (n *serviceNode) expectProgress(f *Fault) func() {
	begin := n.s.world.Now()
	holds := func() bool { return n.s.since(max(begin, n.answeredAt)) <= f.Time }
	return n.expect(f, "progress", holds, fmt.Sprintf("has acknowledged nothing for %v", f.Time))
}

// expectLease requires that the node keeps its lease.
func (n *serviceNode) expectLease(f *Fault) func() {
	before, p := n.lostLeases, n.data.current()
	return n.expect(f, "lease", func() bool {
		if p == nil || !p.loop.Alive() {
			return false
		}
		remaining, _ := p.core.Lease()
		return remaining > 0 && n.lostLeases == before
	}, "has lost its lease")
}

// expectCatchUp requires that the node receives less than half of the state's size.
func (n *serviceNode) expectCatchUp(f *Fault) func() {
	limit := n.received + n.s.plan.Padding/2
	return n.expect(f, "catch-up", func() bool { return n.received < limit }, "receives most of the state")
}
