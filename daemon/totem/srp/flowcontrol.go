package srp

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// flowState limits what a token visit sends: section 8 of the paper, with windows that adapt. It is reset for each ring.
type flowState struct {
	flow      flowControl   `handover:"flow"`
	pace      pace          `handover:"pace"`
	first     tokenFirst    `handover:"first"`
	lastVisit clock.Instant `handover:"lastVisit"` // of the token on this ring
	milestone milestone     `handover:"-"`
	wasIdle   bool          `handover:"-"` // at that visit, so the token may have been held since
}

func (f *flowState) check(self totem.NodeID, members nodeSet, assert assertion) {
	assert(f.pace.grown <= maxPace, "the windows have outgrown their limit")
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
	n := max(share, window/uint32(max(members, 1)))
	if share == 0 {
		n = max(n, window-min(sent, window))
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

// backlog is the number of messages that wait for this node's token visit.
func (m *Machine) backlog() uint32 {
	if m.state == Recovery {
		return uint32(m.retrans.count)
	}
	return uint32(max(m.src.Pending(m.waitingTransAck), 0))
}

// sendNew multicasts up to allowed new messages and returns how many. In RECOVERY these are messages of the old ring.
func (m *Machine) sendNew(t *wire.Token, allowed uint32) uint32 {
	q := m.regular
	if m.state == Recovery {
		m.startRetransmit()
		q = m.recovery
	}
	sent := uint32(0)
	for sent < allowed && q.inRange(t.Seq.Next()) && !m.congestion().Full() {
		var frame []byte
		h := wire.Mcast{SystemFrom: m.id, Seq: t.Seq.Next(), ThisSeqno: m.thisSeqno, Ring: m.ring}
		h.NodeID = m.id
		if m.state == Recovery {
			h.Encapsulated = true
			frame = m.nextRecovered()
		} else {
			frame, h.Guarantee = m.nextFrame()
		}
		if frame == nil {
			break
		}
		wire.PutMcastHeader(frame, &h)
		t.Seq = t.Seq.Next()
		m.thisSeqno++
		q.put(t.Seq, item{frame: frame, systemFrom: m.id, source: m.id})
		m.emit(Output{Kind: Multicast, Frame: frame})
		m.congestion().Sending(t.Seq, len(frame), Original)
		if !h.Encapsulated {
			m.stats.McastTx++
		}
		m.stats.McastRx++ // in C the message comes back and is counted
		m.high = t.Seq
		sent++
	}
	m.updateARU(q)
	return sent
}
