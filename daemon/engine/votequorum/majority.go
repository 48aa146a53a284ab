package votequorum

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Majority reports whether these nodes would be quorate, and have more than half of the votes of all nodes. It is false for
// an even split, which two_node, a tie breaker or a quorum device may decide either way.
func (e *Engine) Majority(nodes []totem.NodeID) bool {
	var votes, device uint32
	for _, id := range nodes {
		if n := e.find(id); n != nil {
			votes += n.votes
		}
	}
	if e.us.has(ipcmsg.VotequorumNodeQdeviceCastVote) {
		device = e.qdevice.votes
	}
	return !e.waitForAllStatus && votes+device >= e.quorum && 2*votes+device > e.us.expected
}

// Yields reports whether Remaining takes the quorum from this node whenever the other nodes may have it. With two_node it
// does not, and neither while it counts on a vote that a quorum device has cast for the last ring.
func (e *Engine) Yields() bool {
	return !e.twoNode && e.qdevice.votes == 0 && !e.us.has(ipcmsg.VotequorumNodeQdeviceRegistered)
}

// MayWin reports whether these nodes could be the only side of a split that keeps quorum. A quorum device counts while it votes.
func (e *Engine) MayWin(nodes []totem.NodeID) bool { return !e.twoNode && e.enoughAmong(nodes, true) }
