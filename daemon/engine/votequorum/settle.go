package votequorum

import (
	"cmp"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// corosync-qnetd can move its vote before the other half has given it up: at once when corosync-qdevice crashes there, and too early
// when that hangs or is cut off. So a half without quorum waits before it counts a new vote.

const (
	keyQnetdHost = "quorum.device.net.host"
	// noticeTime lets the clients of the other half learn of their loss.
	noticeTime = 250 * time.Millisecond
)

func (e *Engine) qnetdVotes() bool {
	return !e.CRules && e.qdevice.votes > 0 && e.api.DB().Has(keyQnetdHost)
}

// overlap is how long a node can keep a vote that has moved. Heartbeats are 0.8 timeouts apart, and by default the server
// waits for 1.5 of them. A hung corosync-qdevice can poll until its next one is due, and its vote lasts for a timeout more.
func (e *Engine) overlap() time.Duration { return e.qdeviceTimeout * 3 / 5 }

// deviceCrashed keeps the vote for as long as the other half waits, so that systemd can restart corosync-qdevice.
func (e *Engine) deviceCrashed() {
	e.endSettling()
	if e.qnetdVotes() && e.qdeviceTimer.due.Sub(e.api.Now()) > e.overlap() {
		e.qdeviceTimer.start(e.api, e.overlap(), e.qdeviceExpired)
	}
}

// settles reports whether the vote of a poll has to wait. It never costs a quorum that exists. The wait continues in a new ring.
func (e *Engine) settles(gained bool) bool {
	if !gained || e.told || !e.qnetdVotes() {
		e.endSettling()
		return false
	}
	now := e.api.Now()
	e.settlesAt = cmp.Or(e.settlesAt, now.Add(e.overlap()+noticeTime))
	e.settling.start(e.api, max(e.settlesAt.Sub(now), 0), e.settled)
	return true
}

// endSettling follows any gap in the vote.
func (e *Engine) endSettling() {
	e.settling.stop()
	e.settlesAt = 0
}

// settled counts the vote, or leaves that to the end of a synchronization.
func (e *Engine) settled() {
	if e.lapse.withheld = e.syncing; !e.syncing {
		e.countVote()
	}
}

// countVote counts a vote that has had to wait.
func (e *Engine) countVote() {
	if e.us.has(ipcmsg.VotequorumNodeQdeviceAlive) {
		e.us.set(ipcmsg.VotequorumNodeQdeviceCastVote, true)
		e.us.set(ipcmsg.VotequorumNodeQdeviceCastVote, e.sendNodeInfo(e.us)) // or a later poll sends it
	}
}
