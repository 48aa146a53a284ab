package srp

import (
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// In the paper, and in 3.1, a node sends its messages and then the token. So the token waits for them, and so does the next node.
// Where all members are of this implementation the token goes first, as in the Accelerated Ring protocol: it is round again, or
// nearly, when the messages have been sent. Receivers do not ask for what the token counts until it has been missing for some
// rotations, which they never did, for a message can be overtaken on the way.
//
// Members tell each other on each ring, some times, for a frame can be lost. Until all have been heard the order is the old one.

// tokenFirst is what is known of the members of this ring.
type tokenFirst struct {
	able   nodeSet `handover:"able"`
	visits int     `handover:"visits"` // of the token on this ring
}

// missing is the least number of rotations after which a message is asked for where the token goes first.
const missing = 3

// isBurst says whether the token should not wait for what may be sent of the backlog, whose last frame may be small.
func (c *Config) isBurst(allowed, backlog uint32) bool {
	return min(int(allowed), int(backlog)-1)*c.NetMTU >= tuning.TokenFirstBurst
}

// tokenGoesFirst says whether all members take a token before its messages.
func (f *flowState) tokenGoesFirst(state State, members nodeSet) bool {
	return state == Operational && len(members) > 1 && len(f.first.able) == len(members)-1
}

// announced takes the announcement of another member.
func (f *flowState) announced(from totem.NodeID) { f.first.able.add(from) }

// announcementDue counts a visit of the token, and is true at the first, eighth, 64th...
func (f *flowState) announcementDue() bool {
	f.first.visits++
	n := f.first.visits
	for n%8 == 0 {
		n /= 8
	}
	return n == 1
}

// announceAgain restarts that series.
func (f *flowState) announceAgain() { f.first.visits = 0 }

// tellTokenFirst tells the others that this node takes a token first, after the services have synchronized.
func (m *Machine) tellTokenFirst() {
	if m.detector.Offer(m.cfg.offeredSilence()) {
		m.flow.announceAgain()
	}
	if !m.cfg.Adapt || m.members.state != Operational || len(m.members.memb) < 2 || m.waitingTransAck {
		return
	}
	if !m.flow.announcementDue() {
		return
	}
	m.send(0, m.detector.Terms().Append(wire.AppendTokenFirst(m.control.extension(m.id), m.members.ring)))
}

// hearTokenFirst takes note of what a member tells. It returns false if the frame, behind n bytes, says something else.
func (m *Machine) hearTokenFirst(from totem.NodeID, frame []byte, n int, foreign bool) bool {
	ring, ok := wire.ParseTokenFirst(frame, n, foreign)
	if ok && m.cfg.Adapt && ring == m.members.ring && from != m.id && m.members.membersOnRing().has(from) {
		m.flow.announced(from)
		if terms, present := wire.ParseTerms(frame[n:], foreign); m.detector.Announced(from, terms, present) {
			m.flow.announceAgain()
		}
	}
	return ok
}

// hoistLast moves the last output to an earlier place.
func hoistLast(outputs []Output, place int) {
	last := outputs[len(outputs)-1]
	copy(outputs[place+1:], outputs[place:])
	outputs[place] = last
}
