package sim

import (
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// tampering draws the other node, the part of a log that survives, and whether the daemon stays up (From).
func (d *draw) tampering(f *Fault) {
	d.to(f)
	f.Part, f.From, f.All = pick(d.Rand, 0, 0.3, 0.7, 0.9, 0.99), d.IntN(2) == 0, d.IntN(16) == 0
}

// tampering returns a fault that changes a directory while the service, or the whole host, is down.
func tampering(change func(*serviceNode, *Fault)) func(*serviceNode, *Fault) func() {
	return func(n *serviceNode, f *Fault) (undo func()) {
		if slices.Contains(n.s.Plan.Unloaded, int(n.id)) || !n.inNodelist() {
			return nil
		}
		if f.From {
			undo = n.killService(f)
		} else {
			undo = n.cutPower(f)
		}
		n.s.locks.recordsFailed = true
		n.s.ledger.tamper(n, func() { change(n, f) })
		return undo
	}
}

// damageLog is a flipped bit that a checksum detects. The old release discards such a log.
func (n *serviceNode) damageLog(f *Fault) {
	n.dir.truncate(f.Part)
	if n.dir.record.Damaged = true; f.Part == 0 || n.oldRelease {
		n.dir.logs = [2]logFile{}
	}
}

func (n *serviceNode) damageRecord(*Fault) { n.dir.record = replica.Record{Damaged: true} }

func (n *serviceNode) loseTail(f *Fault) {
	n.dir.truncate(f.Part)
	n.s.ledger.mayDiverge("lost tail")
}

func (n *serviceNode) wipe(*Fault) { n.dir = &directory{} }

// replaceHost also loses the daemon's ring ID, provided that no ring still has the old host.
func (n *serviceNode) replaceHost(f *Fault) func() {
	tampering((*serviceNode).wipe)(n, f)
	return func() {
		if !n.up() && !slices.ContainsFunc(n.s.nodes, func(o *serviceNode) bool { return o.up() && slices.Contains(o.ringNodes, uint32(n.id)) }) {
			n.stored, n.s.Plan.OldDisk = n.s.Plan.StoredSeq, true
		}
		n.reboot()
	}
}

// restore replaces the directory by a copy from an earlier time.
func (n *serviceNode) restore(backup *directory) {
	n.dir = backup
	var recorded uint64
	for _, o := range n.s.nodes {
		recorded = max(recorded, o.dir.record.Highest())
	}
	// Later sessions have vanished, so their tokens will identify other events.
	maps.DeleteFunc(n.s.digests, func(e eventID, _ uint64) bool { return e.session > recorded })
}

// restoreLater takes a backup, and restores it when the fault ends.
func (n *serviceNode) restoreLater(f *Fault) func() {
	backup := n.dir.clone()
	restore := tampering(func(*serviceNode, *Fault) {
		n.restore(backup)
		n.s.ledger.mayDiverge("older copy")
	})
	return func() {
		if undo := restore(n, f); undo != nil {
			n.s.unlessHealed(f.For/2, undo)
		}
	}
}

func (n *serviceNode) copyPeer(f *Fault) {
	if n.dir = n.s.nodes[n.s.other(f).id-1].dir.clone(); n.dir.record.Node == uint32(n.id) {
		n.s.ledger.mayDiverge("older copy") // the peer had it from this node
	}
}

// copyForeign installs the directory that this node has in another cluster, whose name may be the same.
func (n *serviceNode) copyForeign(*Fault) {
	s := n.s
	if s.donor == nil {
		plan := s.Plan
		plan.Seed, plan.Unlisted, plan.Story, plan.Trouble = s.rnd.Uint64(), nil, []Fault{}, 0
		plan.Service.Unformed, plan.During = false, nil
		for range pick(s.rnd, 0, 8) { // for higher session numbers
			plan.Story = append(plan.Story, Fault{At: plan.Trouble, Kind: "kill service", Node: int(n.id)})
			plan.Trouble += 200 * time.Millisecond
		}
		s.donor = newServices(plan, Options{LogLevel: -1})
		s.donor.foreign, s.donor.name = true, pick(s.rnd, s.name, "other")
		s.violations = append(s.violations, s.donor.run().Violations...)
	}
	s.locks.foreignTime = s.donor.world.Now()
	s.ledger.planted = true
	n.restore(s.donor.nodes[n.id-1].dir.clone())
}
