package detector

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// quarantine has the nodes that must not start a membership change, because each failed attempt stalls the ring. A node has
// to prove more, the more it has cost:
//
//   - One that was left out of a ring although its frames arrived must show that it receives.
//   - One that keeps stalling delivery must also respond well to probes throughout a probation.
type quarantine struct {
	contacted []totem.NodeID `handover:"contacted"` // senders of frames since the last ring was installed
	withdrawn []totem.NodeID `handover:"withdrawn"` // have declared themselves failed since then
	held      []totem.NodeID `handover:"held"`      // have yet to show that they receive
	since     clock.Instant  `handover:"since"`     // when the last ring was installed

	records []record      `handover:"records,optional"`
	started clock.Instant `handover:"started,optional"` // when this node did

	// excludedBy have quarantined this node, and last reported so at excludedAt.
	excludedBy []totem.NodeID `handover:"excludedBy,optional"`
	excludedAt clock.Instant  `handover:"excludedAt,optional"`
}

func with(set []totem.NodeID, id totem.NodeID) []totem.NodeID {
	if i, found := slices.BinarySearch(set, id); !found && len(set) < totem.MaxNodes {
		return slices.Insert(set, i, id)
	}
	return set
}

func without(set []totem.NodeID, id totem.NodeID) []totem.NodeID {
	if i, found := slices.BinarySearch(set, id); found {
		return slices.Delete(set, i, i+1)
	}
	return set
}

func (h *quarantine) installed(now clock.Instant, members, failed []totem.NodeID) {
	for _, id := range failed {
		if slices.Contains(h.contacted, id) && !slices.Contains(h.withdrawn, id) {
			h.held = with(h.held, id)
		}
	}
	for _, id := range members {
		h.held = without(h.held, id)
	}
	h.contacted, h.withdrawn, h.since = h.contacted[:0], h.withdrawn[:0], now
}

// InstalledAt returns when the last ring was installed.
func (d *Detector) InstalledAt() clock.Instant { return d.quarantine.since }

// Contacted takes a node whose frame proposes a membership change.
func (d *Detector) Contacted(from totem.NodeID) {
	if !d.cfg.Off {
		d.quarantine.contacted = with(d.quarantine.contacted, from)
	}
}

// Withdrew takes a node that has declared itself failed. That is no sign of a broken path.
func (d *Detector) Withdrew(id totem.NodeID) {
	d.quarantine.withdrawn, d.quarantine.held = with(d.quarantine.withdrawn, id), without(d.quarantine.held, id)
}

// Acknowledged takes a JOIN that includes this node, so that its sender receives our frames. It counts at once:
// if it were ignored, its sender would declare this node failed and quarantine it in turn.
func (d *Detector) Acknowledged(by totem.NodeID) { d.quarantine.held = without(d.quarantine.held, by) }

// Heartbeat takes a heartbeat, whose sender follows the clique rule. That rule takes over once the matrix
// has had the time to converge: a window, the delay of Update, and some heartbeats.
func (d *Detector) Heartbeat(now clock.Instant, from totem.NodeID) {
	if now.Sub(d.quarantine.since) >= d.matrix.Window*3/2 {
		d.quarantine.held = without(d.quarantine.held, from)
	}
}

// Barred reports whether a node must not start a membership change.
func (d *Detector) Barred(now clock.Instant, id totem.NodeID) bool {
	return slices.Contains(d.quarantine.held, id) || d.Quarantined(now, id)
}

// Quarantined reports whether this node or another member has put a node on probation.
func (d *Detector) Quarantined(now clock.Instant, id totem.NodeID) bool {
	r := d.quarantine.find(id)
	return r != nil && r.until != 0 || id != d.cfg.Self && slices.ContainsFunc(d.progress.paths.all, func(p *path) bool {
		return slices.Contains(p.report.Quarantined, id) && d.current(now, p)
	})
}

// Isolated reports whether the other nodes have quarantined this one.
func (d *Detector) Isolated() bool { return len(d.quarantine.excludedBy) > 0 }

// Accused reports whether another node has recently found this one poor, which it does only if a majority responds better.
func (d *Detector) Accused(now clock.Instant) bool {
	return slices.ContainsFunc(d.progress.paths.all, func(p *path) bool { return d.accuses(now, p) })
}

// Outranked reports whether a node that accuses this one finds another node healthy.
func (d *Detector) Outranked(now clock.Instant, by totem.NodeID) bool {
	probed := d.cfg.Echo || d.Replies(by)
	return probed && slices.ContainsFunc(d.progress.paths.all, func(p *path) bool { return d.accuses(now, p) && !slices.Contains(p.report.Poor, by) })
}

func (d *Detector) accuses(now clock.Instant, p *path) bool {
	return now.Sub(p.reportedAt) < d.cfg.Consensus && slices.Contains(p.report.Poor, d.cfg.Self)
}

// ExcludedBy returns the nodes that have quarantined this one.
func (d *Detector) ExcludedBy() []totem.NodeID { return d.quarantine.excludedBy }

// followExclusion takes whether a probe excludes this node. The members need a round or two to learn of each other's
// quarantines. A node in a majority follows only its own ring.
func (d *Detector) followExclusion(now clock.Instant, from totem.NodeID, member, excluded bool) {
	switch q := &d.quarantine; {
	case now.Sub(q.started) < d.cfg.Token: // the probe may be meant for an earlier process
	case excluded && (member || d.inMinority()):
		if !d.Isolated() {
			d.cfg.Logf("This node is quarantined by node %d, because it has stalled the cluster. It rejoins once it responds reliably.", from)
		}
		q.excludedBy, q.excludedAt = with(q.excludedBy, from), now
	case now.Sub(q.excludedAt) > time.Duration(tuning.MissedPings)*d.Monitor.Interval:
		d.endIsolation()
	}
}

// informants returns the nodes that an isolated node asks whether its quarantine continues. A probation ends with the daemon
// that has imposed it, so all nodes are asked once those daemons are silent.
func (d *Detector) informants(now clock.Instant) []totem.NodeID {
	if d.Isolated() && now.Sub(d.quarantine.excludedAt) > d.cfg.Token {
		return d.terms.replying
	}
	return d.quarantine.excludedBy
}

// dropExclusion takes a node that has exited.
func (d *Detector) dropExclusion(by totem.NodeID) {
	if slices.Equal(d.quarantine.excludedBy, []totem.NodeID{by}) {
		d.endIsolation()
	}
	d.quarantine.excludedBy = without(d.quarantine.excludedBy, by)
}

func (d *Detector) inMinority() bool {
	var others []totem.NodeID
	for _, m := range d.terms.members {
		others = append(others, m.id)
	}
	return len(others) == 0 || !d.quorateWith(others)
}

func (d *Detector) endIsolation() {
	if d.Isolated() {
		d.cfg.Logf("This node is no longer quarantined.")
		d.quarantine.excludedBy = nil
	}
}

func (h *quarantine) active() bool {
	return len(h.excludedBy) > 0 || slices.ContainsFunc(h.records, func(r record) bool { return r.until != 0 })
}
