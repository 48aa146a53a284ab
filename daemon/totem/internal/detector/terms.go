package detector

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// terms is what the other nodes have announced about their failure detection.
//
// A member may be evicted before upstream's timeouts only if it gives up quorum first. So silence_timeout takes two steps: a
// node applies the longest offer once all members have made one, and evicts only members that announce to apply it too.
type terms struct {
	replying []totem.NodeID `handover:"replying"` // they reply to probes
	members  []memberTerms  `handover:"members"`  // the other members of the last ring
	offered  time.Duration  `handover:"offered"`  // by this node
}

type memberTerms struct {
	id      totem.NodeID  `handover:"id"`
	offered time.Duration `handover:"offered"`
	applied time.Duration `handover:"applied"`
}

func (t *terms) of(id totem.NodeID) *memberTerms {
	if i := slices.IndexFunc(t.members, func(m memberTerms) bool { return m.id == id }); i >= 0 {
		return &t.members[i]
	}
	return nil
}

// Members reports the members of a ring. Those that have not continued from the last one may run another implementation now.
func (d *Detector) Members(members, continuing []totem.NodeID) {
	var next []memberTerms
	for _, id := range members {
		if m := d.terms.of(id); m != nil && slices.Contains(continuing, id) {
			next = append(next, *m)
		} else if id != d.cfg.Self {
			next = append(next, memberTerms{id: id})
			if p := d.progress.paths.find(id); p == nil || p.reportedAt == 0 {
				d.terms.replying = without(d.terms.replying, id)
			}
		}
	}
	d.terms.members = next
	d.applyTerms()
}

// Offer sets this node's silence_timeout, or 0, and reports whether that has changed.
func (d *Detector) Offer(timeout time.Duration) bool {
	if timeout == d.terms.offered || d.cfg.Off {
		return false
	}
	d.terms.offered = timeout
	d.applyTerms()
	return true
}

// Terms returns this node's announcement.
func (d *Detector) Terms() wire.Terms {
	return wire.Terms{Offered: d.terms.offered, Applied: d.Suspicion.timeout}
}

// Announced takes the terms of a member; present is false for a release that has none. It reports whether this node should
// repeat its own.
func (d *Detector) Announced(from totem.NodeID, t wire.Terms, present bool) (repeat bool) {
	if d.terms.replying = without(d.terms.replying, from); present {
		d.terms.replying = with(d.terms.replying, from)
	}
	m := d.terms.of(from)
	if m == nil {
		return false
	}
	repeat = m.offered != t.Offered
	m.offered, m.applied = t.Offered, t.Applied
	d.applyTerms()
	return repeat
}

// Replies reports whether a node is known to reply to probes, and so to withdraw when it is quarantined.
func (d *Detector) Replies(id totem.NodeID) bool {
	_, found := slices.BinarySearch(d.terms.replying, id)
	return found
}

// WithoutOffer returns the members that keep silence_timeout from applying.
func (d *Detector) WithoutOffer() (nodes []totem.NodeID) {
	for _, m := range d.terms.members {
		if m.offered == 0 {
			nodes = append(nodes, m.id)
		}
	}
	if d.terms.offered == 0 {
		nodes = with(nodes, d.cfg.Self)
	}
	return nodes
}

func (d *Detector) applyTerms() {
	timeout := d.terms.offered
	for _, m := range d.terms.members {
		if m.offered == 0 || timeout == 0 {
			timeout = 0
			break
		}
		timeout = max(timeout, m.offered)
	}
	d.Suspicion.configure(d.cfg, timeout, d.terms)
}
