package votequorum

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// SyncInit marks the nodes that are gone. That may cost the quorum at once. If a quorum device votes for this node, the
// engine waits for its vote on the new membership.
//
// The transitional list plays no part. A node that came back in the same step has its votes announced again.
func (e *Engine) SyncInit(_, members []totem.NodeID, ring totem.RingID) {
	if e.syncing && e.tooFew && !e.CRules {
		e.concludeLoss()
	}
	e.syncing = true
	e.nodeInfoSent = false
	e.waitForPoll = false
	e.settling.stop()
	e.lmsDue, e.lmsCounts, e.noticed = false, false, false
	if len(members) > 1 {
		e.us.set(ipcmsg.VotequorumNodeFirst, false)
	}
	left := false
	for _, id := range e.members {
		if slices.Contains(members, id) {
			continue
		}
		left = true
		if n := e.find(id); n != nil {
			n.state = stateDead
		}
	}
	e.lapse.shrunk, e.lapse.withheld = e.lapse.shrunk || left, false
	if e.lastManStanding {
		count := uint32(len(members))
		e.lmsCounts = count >= e.quorum && left
		if e.lmsCounts || count <= e.quorum && e.tie != atbNone && e.holdsLowest() {
			e.lmsTimer.start(e.api, e.lmsWindow, e.lastManStandingExpired)
		}
	}
	e.previous = append(e.previous[:0], e.members...)
	e.members = append(e.members[:0], members...)
	e.ring = ring
	const watched = ipcmsg.VotequorumNodeQdeviceRegistered | ipcmsg.VotequorumNodeQdeviceAlive
	if e.us.flags&watched == watched && e.deviceVotesPerRing() {
		e.qdeviceTimer.start(e.api, e.qdeviceSyncTimeout, e.qdeviceExpired)
		e.waitForPoll = true
		e.log.Infof("waiting for quorum device %s poll (but maximum for %d ms)",
			e.qdeviceName, e.qdeviceSyncTimeout.Milliseconds())
	}
	e.weigh(members)
	e.tooFew = !e.enough(true)
}

// SyncProcess announces this node's votes and then, if a device is to vote, waits for it.
func (e *Engine) SyncProcess() bool {
	if !e.nodeInfoSent {
		e.sendNodeInfo(e.us)
		e.announceExtraInfo()
		e.sendNodeInfo(e.qdevice)
		if e.qdeviceName != "" {
			if err := e.sendQdeviceReg(ipcmsg.VotequorumQdeviceOpRegister, e.qdeviceName); err != nil {
				e.log.Errorf("Unable to announce the quorum device: %v", err)
			}
		}
		e.notifyNodeList()
		e.nodeInfoSent = true
	}
	return e.api.Now() >= e.regainAt && !e.held() && !(e.us.has(ipcmsg.VotequorumNodeQdeviceRegistered) && e.waitForPoll)
}

// SyncActivate decides for the new membership and always tells.
func (e *Engine) SyncActivate() {
	e.agreement.stop()
	e.lost = false
	e.recalculate(false, false)
	e.announce()
	e.syncing, e.noticed = false, false
	e.endLapse()
	if e.lmsDue {
		e.lastManStandingExpired()
	}
}

// SyncAbort keeps everything: the next SyncInit starts over.
func (e *Engine) SyncAbort() {}

// lastManStandingExpired makes the members of this ring all that is expected. They have held together for the window.
//
// Never count while votes are missing. 3.1 does, and a node can become quorate alone:
//
//  1. n3 has lost n1, and synchronises with n2.
//  2. The window ends before n2 has told its votes: expected = 1.
//  3. The next ring cuts the synchronisation short: n3 is quorate alone.
//
// Nor count before it is decided whether there is quorum. In 3.1 two of seven nodes can be all that is expected, if the
// window of the five before them ends just then.
//
// So the count waits for the end of a synchronisation, and is dropped if that is cut short. It does not wait if the votes of
// all are known and enough, but is then repeated at the end, because a member's report from before its own count undoes it.
func (e *Engine) lastManStandingExpired() {
	e.lmsDue = e.syncing && !e.CRules
	if e.lmsDue && !(e.lmsCounts && e.allCounted()) {
		return
	}
	if e.quorate {
		e.recalculate(true, true)
	}
}

// allCounted reports whether the votes of all members are known.
func (e *Engine) allCounted() bool {
	return !slices.ContainsFunc(e.members, func(id totem.NodeID) bool { return !e.memberWith(id) })
}

// qdeviceExpired takes the vote of a silent device away and ends a sync that waits for it.
func (e *Engine) qdeviceExpired() {
	if !e.us.has(ipcmsg.VotequorumNodeQdeviceAlive) {
		return
	}
	e.us.set(ipcmsg.VotequorumNodeQdeviceAlive|ipcmsg.VotequorumNodeQdeviceCastVote, false)
	e.endSettling()
	e.log.Infof("lost contact with quorum device %s", e.qdeviceName)
	e.sendNodeInfo(e.us)
	e.withoutDevice()
	e.waitForPoll = false
}
