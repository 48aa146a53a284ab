package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// flowState limits what a token visit sends: section 8 of the paper, with windows that adapt. It is reset for each ring.
type flowState struct {
	flow      flowControl   `handover:"flow"`
	window    window        `handover:"pace"`
	first     tokenFirst    `handover:"first"`
	lastVisit clock.Instant `handover:"lastVisit"` // of the token on this ring
	milestone milestone     `handover:"-"`
	outage    outage        `handover:"-"`
	wasIdle   bool          `handover:"-"` // at that visit, so the token may have been held since
	loaded    bool          `handover:"-"` // the rotation before that visit carried bursts
	fast      time.Duration `handover:"-"` // the last wait for a fast retransmission
}

// restart forgets the last ring.
func (f *flowState) restart() { *f = flowState{outage: outage{length: tuning.Outage}} }

func (f *flowState) unloadedRotation() time.Duration { return f.window.rotation.Min }

// forgetRotation excludes the current rotation from the measurements.
func (f *flowState) forgetRotation() { f.lastVisit = 0 }

// received takes a new message, and duplicate one that was retransmitted for another node.
func (f *flowState) received(from totem.NodeID, bytes int) { f.window.received(from, bytes) }
func (f *flowState) duplicate()                            { f.window.duplicates++ }

// windows returns how many messages may be sent in one visit and in one rotation.
func (f *flowState) windows(c *Config) (visit, window uint32) { return f.window.frames(c) }

// beginVisit adapts the windows to the last rotation. It returns how many messages this visit may send, and the window of a
// rotation. idle is set if the token may be held before the next visit.
func (f *flowState) beginVisit(c *Config, now clock.Instant, t *wire.Token, idle bool, members int, backlog uint32) (allowed, window uint32) {
	var rotation time.Duration
	if f.lastVisit != 0 && !f.wasIdle {
		rotation = now.Sub(f.lastVisit)
	}
	f.outage.rotated(rotation, t)
	if w := &f.window; c.Adapt {
		if len(t.RTR) > 0 {
			w.budget.retransmitting()
		}
		if f.wasIdle {
			w.quick = 0 // nobody waits for short rotations
		}
		if rotation > 0 {
			// One frame per member does not explain a slow rotation.
			light := t.FCC <= uint32(members) && len(t.RTR) == 0 && w.budget.light()
			w.rotation.Visited(f.lastVisit, now, t.FCC == 0 || light && rotation > tuning.QueueTarget)
		}
		w.visit(c, t, rotation, backlog, &f.flow)
	}
	f.lastVisit, f.wasIdle, f.loaded = now, idle, t.Backlog > 2*uint32(members)
	visit, window := f.windows(c)
	allowed = f.flow.allowed(c, t, visit, window, members, backlog)
	if allowed > 1 && c.buggify("one message per visit") {
		allowed = 1
	}
	return allowed, window
}

// endVisit enters the messages of this visit, retransmissions included, in the token.
func (f *flowState) endVisit(t *wire.Token, sent uint32) {
	f.flow.update(t, sent)
	if f.window.budget.spent() {
		f.window.limit = LimitRotation
	}
}

// spendable returns the bytes that this visit may still send, and whether they are worth a frame.
func (f *flowState) spendable() (bytes int, ok bool) {
	return f.window.budget.left(), !f.window.budget.spent()
}

// spend charges a new message to the budget of this visit.
func (f *flowState) spend(bytes int) { f.window.budget.sent += bytes }

// tokenOverdue is the time of some rotations.
func (f *flowState) tokenOverdue(state State) time.Duration {
	if state != Operational || f.window.rotation.Smoothed == 0 {
		return tuning.Outage
	}
	return max(time.Duration(tuning.OverdueRotations)*f.window.rotation.Smoothed, tuning.QueueDelay)
}

// retransmitInterval is the wait for the next token. A lost one stops the whole ring, so the configured time applies only
// while that is idle.
func (f *flowState) retransmitInterval(c *Config, state State, idle bool) time.Duration {
	if !c.Adapt || idle {
		return c.TokenRetransmit
	}
	return min(c.TokenRetransmit, f.tokenOverdue(state))
}

func (f *flowState) check(self totem.NodeID, members nodeSet, assert assertion) {
	assert(f.window.scale <= maxScale, "the windows have outgrown their limit")
	assert(f.flow.trc < queueSize, "one visit has sent more than a queue holds")
	assert(!f.first.able.has(self) && members.hasAll(f.first.able), "a token-first announcement is not from another member")
}

// flowControl is this node's share of the running sums in the token, with the names of the paper. Each node replaces what it
// contributed in its last visit.
type flowControl struct {
	trc uint32 `handover:"trc"` // messages sent in the last visit
	pbl uint32 `handover:"pbl"` // backlog in the last visit
	cbl uint32 `handover:"cbl"` // backlog now
}

// others is what the other nodes have sent in the last rotation.
func (f *flowControl) others(t *wire.Token) uint32 { return t.FCC - min(f.trc, t.FCC) }

// allowed computes how many messages may be sent in this visit: the visit's limit, this node's part of the ring's backlog, and
// what others have left of the window in this rotation. visit and window are those in use, members is how many nodes there are.
func (f *flowControl) allowed(c *Config, t *wire.Token, visit, window uint32, members int, backlog uint32) uint32 {
	f.cbl = backlog
	share := uint32(0)
	if ring := t.Backlog + f.cbl - f.pbl; ring != 0 {
		share = uint32(uint64(window) * uint64(f.pbl) / uint64(ring))
	}
	sent := f.others(t)
	if !c.Adapt {
		n := visit
		if !c.uses(ruleWindowExcludesOwn) {
			// In C what this node has sent itself counts too, and the difference wraps around when the sum is beyond the window.
			n = min(n, window-t.FCC)
		} else {
			n = min(n, window-min(sent, window))
		}
		if share > 0 {
			n = min(n, share)
		}
		return n
	}
	// Nodes can have different ideas of the window. So each has its part, whatever others have sent; only the configured window is
	// a bound for all together.
	n := max(share, window/uint32(max(members, 1)), 1)
	if share == 0 {
		n = max(n, window-min(sent, window))
	}
	// While that is full, each sender leaves room for one message, or the nodes behind it might never get any.
	if t.FCC >= uint32(c.WindowSize) && t.Backlog > f.pbl && f.trc > 0 {
		n = min(n, f.trc-1)
	}
	return min(visit, n, uint32(c.WindowSize)-min(sent, uint32(c.WindowSize)))
}

// update replaces the contribution of the last visit by that of this one.
func (f *flowControl) update(t *wire.Token, sent uint32) {
	t.FCC += sent - f.trc
	t.Backlog += f.cbl - f.pbl
	f.trc = sent
	f.pbl = f.cbl
}
