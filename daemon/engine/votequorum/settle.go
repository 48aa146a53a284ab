package votequorum

import (
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// corosync-qnetd moves its vote as soon as it has lost the connection to a half, which may not have noticed. So a half without quorum
// waits before it counts a new vote.

const (
	keyQnetdHost = "quorum.device.net.host"
	// keyVoteWait has the milliseconds that the wait still had at the last poll.
	keyVoteWait = "qdevice_vote_wait"
	// qdeviceName is the one that corosync-qdevice registers. Other programs expect their vote to count at once.
	qdeviceName = "Qdevice"
	// noticeTime lets the clients of the other half learn of their loss.
	noticeTime = 250 * time.Millisecond
)

func (e *Engine) qnetdVotes() bool {
	return !e.CRules && e.qdeviceName == qdeviceName && e.qdevice.votes > 0 && e.api.DB().Has(keyQnetdHost)
}

// overlap is how long a node can keep a vote that has moved. corosync-qdevice notices a lost server after two heartbeats, which are
// 0.8 timeouts apart. If it crashes or hangs just then, its last poll lasts for another timeout.
func (e *Engine) overlap() time.Duration { return e.qdeviceTimeout * 13 / 5 }

// settles reports whether the vote of a poll has to wait. It never costs a quorum that exists. The wait continues in a new ring.
func (e *Engine) settles(gained bool) bool {
	if !gained || e.told || !e.qnetdVotes() {
		e.endSettling()
		return false
	}
	now := e.api.Now()
	if e.settlesAt == 0 {
		e.settlesAt = now.Add(e.overlap() + noticeTime)
		e.log.Noticef("The vote of the quorum device counts in %d ms, because other nodes may still have it.", e.settlesAt.Sub(now).Milliseconds())
	}
	e.publishWhile(keyVoteWait, uint32(max(e.settlesAt.Sub(now).Milliseconds(), 1)))
	e.settling.start(e.api, max(e.settlesAt.Sub(now), 0), e.settled)
	return true
}

// endSettling follows any gap in the vote.
func (e *Engine) endSettling() {
	e.settling.stop()
	e.settlesAt = 0
	e.publishWhile(keyVoteWait, 0)
}

// settled counts the vote, or leaves that to the end of a synchronization.
func (e *Engine) settled() {
	if e.lapse.withheld = e.syncing; !e.syncing {
		e.countVote()
	}
}

// countVote counts a vote that has had to wait.
func (e *Engine) countVote() {
	e.publishWhile(keyVoteWait, 0)
	if e.us.has(ipcmsg.VotequorumNodeQdeviceAlive) {
		e.us.set(ipcmsg.VotequorumNodeQdeviceCastVote, true)
		e.us.set(ipcmsg.VotequorumNodeQdeviceCastVote, e.sendNodeInfo(e.us)) // or a later poll sends it
	}
}
