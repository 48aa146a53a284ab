package votequorum

import (
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Exec returns the handlers of ordered messages in the order of their numbers.
func (e *Engine) Exec() []service.ExecFunc {
	return []service.ExecFunc{
		ipcmsg.ExecVotequorumNodeInfo:           e.execNodeInfo,
		ipcmsg.ExecVotequorumReconfigure:        e.execReconfigure,
		ipcmsg.ExecVotequorumQdeviceReg:         e.execQdeviceReg,
		ipcmsg.ExecVotequorumQdeviceReconfigure: e.execQdeviceReconfigure,
		ipcmsg.ExecVotequorumExtraInfo:          e.execExtraInfo,
	}
}

func (e *Engine) malformed(from totem.NodeID, err error) {
	e.log.Warningf("Discarding a message from node %d: %v", from, err)
}

// execNodeInfo takes the votes that a node announces. This node's own announcement goes the same way. Its flags become those
// at the time of sending, as every other node sees them.
func (e *Engine) execNodeInfo(from totem.NodeID, msg []byte, foreign bool) {
	m, err := ipcmsg.ParseExecVotequorumNodeInfo(msg, ipcmsg.Order(foreign))
	if err != nil {
		e.malformed(from, err)
		return
	}
	e.log.Debugf("got nodeinfo message from cluster node %d", from)
	e.log.Debugf("nodeinfo message[%d]: votes: %d, expected: %d flags: %d", m.NodeID, m.Votes, m.ExpectedVotes, m.Flags)
	id := totem.NodeID(m.NodeID)
	if id == qdeviceNodeID {
		e.deviceVotesFrom(from, m.Votes)
		return
	}
	if id != from {
		// No node speaks for another. A forged message could give this node a quorum device, and so stop a synchronisation.
		e.log.Warningf("Discarding the votes of node %d: they were sent by node %d", id, from)
		return
	}
	e.logFlags(m.Flags)
	n := e.find(id)
	known := n != nil
	if !known {
		if n = e.add(id); n == nil {
			return
		}
		n.state = stateDead
	}
	old := *n
	if n == e.us && !e.CRules {
		// This message may have waited through a membership change, and would restore a vote that the device has withdrawn.
		const polled = ipcmsg.VotequorumNodeQdeviceAlive | ipcmsg.VotequorumNodeQdeviceCastVote
		e.pollUnannounced = m.Flags&polled != n.flags&polled
		e.lapse.recent = e.lapse.recent && (e.syncing || e.pollUnannounced)
		const current = polled | ipcmsg.VotequorumNodeQdeviceRegistered
		m.Flags = m.Flags&^current | n.flags&current
	}
	n.flags, n.votes, n.state = m.Flags, m.Votes, stateMember
	e.extraInfoFlag(n)
	allowDecrease, byNodes := false, false
	if n.has(ipcmsg.VotequorumNodeLeaving) {
		n.state = stateLeaving
		allowDecrease, byNodes = true, true
	}
	if !e.quorate && n.has(ipcmsg.VotequorumNodeQuorate) {
		// A partition with quorum knows better what to expect.
		allowDecrease = true
		e.us.expected = m.ExpectedVotes
	}
	if n.has(ipcmsg.VotequorumNodeQuorate) || e.evTracking {
		n.expected = m.ExpectedVotes
	} else {
		n.expected = e.us.expected
	}
	if e.lastManStanding && n.votes > 1 {
		e.log.Warningf("Last Man Standing feature is supported only when all cluster nodes votes are set to 1. Disabling LMS.")
		e.lastManStanding, e.lmsDue = false, false
		e.lmsTimer.stop()
	}
	if !known || n == e.us || n.has(ipcmsg.VotequorumNodeFirst) || old != *n {
		e.recalculate(allowDecrease, byNodes)
	}
	if e.waitForAllStatus && e.endsWait(n) {
		e.setWaitForAllStatus(false)
	}
}

// deviceVotesFrom takes a node's idea of the device's votes: the highest one counts, but a partition without quorum
// believes one that has it. A node without a device also accepts that there are none. Otherwise a member that had missed the
// removal of the device would leave its votes expected for good.
func (e *Engine) deviceVotesFrom(from totem.NodeID, votes uint32) {
	sender := e.find(from)
	if sender == nil {
		// A node announces itself before its device. If it has not, the message does not count.
		return
	}
	old := e.qdevice.votes
	removed := votes == 0 && !e.CRules && (!e.api.DB().Has("quorum.device.model") || e.onStandby())
	if !removed && (e.quorate || !sender.has(ipcmsg.VotequorumNodeQuorate)) {
		votes = max(votes, old)
	}
	e.qdevice.votes = votes
	if votes != old {
		e.recalculate(false, false)
	}
}

func (e *Engine) execReconfigure(from totem.NodeID, msg []byte, foreign bool) {
	m, err := ipcmsg.ParseExecVotequorumReconfigure(msg, ipcmsg.Order(foreign))
	if err != nil {
		e.malformed(from, err)
		return
	}
	e.log.Debugf("got reconfigure message from cluster node %d for %d", from, m.NodeID)
	switch m.Param {
	case ipcmsg.VotequorumParamExpectedVotes:
		e.setMembersExpected(m.Value)
		e.notifyExpectedVotes()
		e.setBarrier(m.Value)
		if e.evTracking {
			e.us.expected = max(e.us.expected, e.evTrackingBarrier)
		}
		e.recalculate(true, false)
	case ipcmsg.VotequorumParamNodeVotes:
		n := e.find(totem.NodeID(m.NodeID))
		if n == nil {
			return
		}
		n.votes = m.Value
		e.recalculate(true, false)
	case ipcmsg.VotequorumParamCancelWFA:
		e.setWaitForAllStatus(false)
		e.log.Infof("wait_for_all_status reset by user on node %d.", m.NodeID)
		e.recalculate(false, false)
	}
}

func (e *Engine) execQdeviceReg(from totem.NodeID, msg []byte, foreign bool) {
	m, err := ipcmsg.ParseExecVotequorumQdeviceReg(msg, ipcmsg.Order(foreign))
	if err != nil {
		e.malformed(from, err)
		return
	}
	name := string(m.Name)
	e.log.Debugf("Received qdevice op %d req from node %d [%s]", m.Operation, from, name)
	switch m.Operation {
	case ipcmsg.VotequorumQdeviceOpRegister:
		if from != e.us.id {
			if e.qdeviceName == "" {
				e.log.Debugf("Remote qdevice name recorded")
				e.qdeviceName = name
			}
			return
		}
		e.ownRegistration(name)
	case ipcmsg.VotequorumQdeviceOpUnregister:
		registered := false
		e.eachMember(func(n *node) { registered = registered || n.has(ipcmsg.VotequorumNodeQdeviceRegistered) })
		if !registered {
			e.qdeviceName = ""
		}
	}
}

// ownRegistration answers the client whose registration has come back in order. Announcements of later synchronisations come
// back too. A registered device ignores them.
func (e *Engine) ownRegistration(name string) {
	if e.us.has(ipcmsg.VotequorumNodeQdeviceRegistered) {
		return
	}
	conn := e.qdeviceRegistration
	if conn == nil {
		e.log.Warningf("Unable to determine origin of the qdevice register call!")
		return
	}
	e.qdeviceRegistration = nil
	if e.qdeviceName == "" {
		e.qdeviceName = name
	}
	if name != e.qdeviceName {
		e.log.Warningf("A new qdevice with different name (new: %s old: %s) is trying to register!", name, e.qdeviceName)
		e.replyStatus(conn, cserr.Exist)
		return
	}
	e.us.set(ipcmsg.VotequorumNodeQdeviceRegistered, true)
	e.sendNodeInfo(e.qdevice)
	e.sendNodeInfo(e.us)
	e.replyStatus(conn, cserr.OK)
}

func (e *Engine) execQdeviceReconfigure(from totem.NodeID, msg []byte, _ bool) {
	m, err := ipcmsg.ParseExecVotequorumQdeviceReconfigure(msg)
	if err != nil {
		e.malformed(from, err)
		return
	}
	e.log.Debugf("Received qdevice name change req from node %d [from: %s to: %s]", from, m.OldName, m.NewName)
	if string(m.OldName) == e.qdeviceName {
		e.log.Debugf("Allowing qdevice rename")
		e.qdeviceName = string(m.NewName)
	}
}
