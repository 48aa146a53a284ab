package votequorum

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// leftoverTime is how long quorum stays lost after an evicted node has delivered messages of its old ring. Clients receive
// quorum events and messages over separate connections, so an immediate regain could overtake those messages.
const leftoverTime = 250 * time.Millisecond

// reportEviction notifies clients of a loss before the messages that follow a transitional configuration. pmxcfs commits each
// delivery while it believes in quorum.
func (e *Engine) reportEviction(a *totem.Absence) {
	evicted := e.outvoted(a)
	members := slices.Concat(a.Stayed, slices.Concat(a.Rings...))
	slices.Sort(members)
	regains := e.enoughAmong(slices.Compact(members), true)
	// A ring without quorum reports the loss together with its members, unless messages come first.
	if regains && !evicted || !regains && !a.Leftovers {
		return
	}
	if e.told {
		e.lose()
	}
	if e.notice.running() {
		e.announce()
	}
	if regains && a.Leftovers {
		e.regainAt = e.api.Now().Add(leftoverTime)
	}
}

// withoutDevice applies the loss of the device's vote at once, because another partition may get it. Upstream waits for its own
// message or the end of the synchronization, and neither comes while the ring is broken. Clients are notified without noticeDelay,
// because corosync-qnetd passes the vote on as soon as the poll has returned.
func (e *Engine) withoutDevice() {
	switch {
	case e.syncing:
		if e.weigh(e.around); e.notice.running() && !e.enough(true) {
			e.announce()
			e.noticed = true
		}
	case !e.CRules:
		e.recalculate(false, false)
	}
}

// refusedLate takes a poll without a vote for the previous ring. corosync-qdevice confirms it to the server like any other.
func (e *Engine) refusedLate() {
	e.endSettling()
	e.lapse.recent = e.lapse.recent || e.syncing
	if e.syncing && !e.CRules && e.us.has(ipcmsg.VotequorumNodeQdeviceCastVote) {
		e.us.set(ipcmsg.VotequorumNodeQdeviceCastVote, false)
		e.sendNodeInfo(e.us)
		e.withoutDevice()
	}
}

// outvoted reports whether a ring that has formed without this node may have had quorum.
func (e *Engine) outvoted(a *totem.Absence) bool {
	if e.twoNode { // each node is quorate alone
		return false
	}
	total := e.us.expected - min(e.qdevice.votes, e.us.expected)
	for _, ring := range a.Rings {
		// While a quorum device has yet to vote, the decision still rests on the previous members.
		former := e.votesOf(func(id totem.NodeID) bool {
			return slices.Contains(ring, id) && (slices.Contains(e.members, id) || e.syncing && slices.Contains(e.previous, id))
		})
		if former >= majority(total) {
			return true
		}
	}
	if !a.Evicted {
		return false
	}
	others := total - min(e.votesOf(func(id totem.NodeID) bool { return slices.Contains(a.Stayed, id) }), total)
	switch {
	case others >= majority(total):
		return true
	case e.tie != atbNone:
		return others == total/2 && !e.enoughAmong(a.Stayed, true)
	}
	// If this node kept running, the others may be the ones that were cut off from the arbitrator.
	return a.Paused && others+e.qdevice.votes >= e.quorum
}

func (e *Engine) votesOf(counts func(totem.NodeID) bool) (votes uint32) {
	for _, n := range e.nodes {
		if counts(n.id) {
			votes += n.votes
		}
	}
	return votes
}
