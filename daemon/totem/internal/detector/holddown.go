package detector

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// holdDown has the nodes that were left out of a ring although their frames arrived. Totem would try to merge with them at
// their next frame, and stall for the consensus timeout each time.
type holdDown struct {
	contacted []totem.NodeID `handover:"contacted"` // senders of frames since the last ring was installed
	withdrawn []totem.NodeID `handover:"withdrawn"` // have declared themselves failed since then
	held      []totem.NodeID `handover:"held"`
	since     clock.Instant  `handover:"since"` // when the last ring was installed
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

func (h *holdDown) installed(now clock.Instant, members, failed []totem.NodeID) {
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

// Contacted takes a node whose frame proposes a membership change.
func (d *Detector) Contacted(from totem.NodeID) {
	if !d.cfg.Off {
		d.holdDown.contacted = with(d.holdDown.contacted, from)
	}
}

// Withdrew takes a node that has declared itself failed. That is no sign of a broken path.
func (d *Detector) Withdrew(id totem.NodeID) {
	d.holdDown.withdrawn, d.holdDown.held = with(d.holdDown.withdrawn, id), without(d.holdDown.held, id)
}

// Acknowledged takes a JOIN that includes this node, so that its sender receives our frames. It ends the hold-down at once:
// if it were ignored, its sender would declare this node failed and hold it down in turn.
func (d *Detector) Acknowledged(by totem.NodeID) { d.holdDown.held = without(d.holdDown.held, by) }

// Heartbeat takes a heartbeat, whose sender follows the clique rule. That rule takes over from the hold-down once the matrix
// has had the time to converge: a window, the delay of Update, and some heartbeats.
func (d *Detector) Heartbeat(now clock.Instant, from totem.NodeID) {
	if now.Sub(d.holdDown.since) >= d.matrix.Window*3/2 {
		d.holdDown.held = without(d.holdDown.held, from)
	}
}

// HeldDown reports whether a node must not start a membership change.
func (d *Detector) HeldDown(id totem.NodeID) bool { return slices.Contains(d.holdDown.held, id) }
