package votequorum

import "github.com/corosync-go/corosync/libcorosync-go/ipcmsg"

// A daemon that starts cannot know whether its files are current, and corosync-qnetd remembers nothing. A half that was restored
// from a snapshot could therefore get a witness's vote while the real cluster runs without it. So that vote gives no first quorum:
// a node waits for a majority of the nodes, or for a member that no longer waits. The wait uses the status and the override of
// wait_for_all, but a later loss of quorum does not renew it.

// hasVotingWitness reports a device of corosyncctl that has a vote.
func (e *Engine) hasVotingWitness() bool { return e.qdevice.votes > 0 && e.api.DB().Has(keyWitness) }

// witnessIsWaived reports that an administrator has lowered the expected votes, and that the witness has not voted since. Upstream
// would expect its vote again at once. The other override, more votes for a node, makes corosync-qdevice exit.
func (e *Engine) witnessIsWaived() bool {
	return e.hasVotingWitness() && !e.us.has(ipcmsg.VotequorumNodeQdeviceCastVote) && e.us.expected < e.readNodelist().total
}

// keepsWaiting reports whether total is too little to end the wait, and logs that.
func (e *Engine) keepsWaiting(total uint32) bool {
	if e.waitForAll && total != e.us.expected {
		e.log.Noticef("Waiting for all cluster members. Current votes: %d expected_votes: %d", total, e.us.expected)
		return true
	}
	if !e.hasVotingWitness() {
		return false
	}
	if e.us.has(ipcmsg.VotequorumNodeQdeviceCastVote) {
		total -= e.qdevice.votes
	}
	needed := majority(e.readNodelist().total)
	if total < needed {
		e.log.Noticef("Waiting for a majority of the nodes, because the witness gives no first quorum. Votes of the nodes: %d needed: %d", total, needed)
	}
	return total < needed
}

// endsWait reports whether the flags of a member end this node's wait. A half whose node has restarted has no quorum until then.
func (e *Engine) endsWait(n *node) bool {
	return !n.has(ipcmsg.VotequorumNodeWFAStatus) && (n.has(ipcmsg.VotequorumNodeQuorate) || !e.waitForAll)
}
