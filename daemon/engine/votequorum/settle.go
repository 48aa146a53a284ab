package votequorum

import (
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// settleTime delays the vote of a witness for nodes without quorum. The vote can move within a millisecond, and after a crash of
// corosync-qdevice without any confirmation. The other half and its clients need time to learn of their loss.
const settleTime = 250 * time.Millisecond

// settles reports whether the vote of a poll has to wait for settleTime. It never costs a quorum that exists.
func (e *Engine) settles(gained bool) bool {
	if !gained || e.told || !e.hasVotingWitness() {
		e.settling.stop()
		return false
	}
	if !e.settling.running() {
		e.settling.start(e.api, settleTime, e.settled)
	}
	return true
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
