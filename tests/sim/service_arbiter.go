package sim

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// arbiterTimeout is quorum.device.sync_timeout.
	arbiterTimeout = 6 * time.Second
	arbiterName    = "arbiter"
)

// arbiterClient is the quorum device of one daemon. Like qnetd's ffsplit, the devices give their vote to one partition with at
// least half of the nodes, after all others have given it up.
type arbiterClient struct {
	daemon  *proc
	conn    *conn
	ring    ipcmsg.VotequorumNodeListEvent
	pollAt  clock.Instant
	casting bool
}

func (a *arbiterClient) reply([]byte)  {}
func (a *arbiterClient) closed(string) {}

func (a *arbiterClient) event(msg []byte) {
	if must(ipcmsg.ParseResponseHeader(msg)).ID != ipcmsg.VotequorumEventNodeList {
		return
	}
	c, e := a.daemon.c, must(ipcmsg.ParseVotequorumNodeListEvent(msg))
	if a.pollAt = c.world.Now(); len(e.Members) < len(a.ring.Members) { // the arbiter waits for the missing nodes
		a.pollAt = a.pollAt.Add(c.Plan.Service.Arbiter)
	}
	a.ring = e
}

func (n *serviceNode) superviseArbiter() {
	a := n.arbiter
	if a == nil || a.daemon != n.proc {
		n.registerArbiter()
		return
	}
	if n.s.world.Now() < a.pollAt || len(a.ring.Members) == 0 {
		return
	}
	if vote, decided := n.s.arbitrate(a.ring.Members); decided {
		a.casting, a.pollAt = vote, n.s.world.Now().Add(500*time.Millisecond)
		a.conn.send(ipcmsg.VotequorumQdevicePollRequest{Name: []byte(arbiterName), CastVote: vote, RingID: a.ring.RingID}.Append(nil))
	}
}

func (n *serviceNode) registerArbiter() {
	a := &arbiterClient{daemon: n.proc}
	n.nextPID++
	if a.conn = n.proc.connect(service.Votequorum, n.nextPID, a); a.conn != nil {
		n.arbiter = a
		a.conn.send(ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceRegister, Name: []byte(arbiterName)}.Append(nil))
		a.conn.send(ipcmsg.VotequorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil))
	}
}

// arbitrate decides on the vote of a partition. Of two halves, the one with the lowest node wins.
func (s *services) arbitrate(members []uint32) (vote, decided bool) {
	if 2*len(members) < s.files.listed() {
		return false, true
	}
	decided = true
	for _, n := range s.nodes {
		rival := n.arbiter
		if rival == nil || !rival.daemon.alive || slices.Contains(members, uint32(n.id)) {
			continue
		}
		if len(rival.ring.Members) == len(members) && slices.Min(rival.ring.Members) < slices.Min(members) {
			return false, true
		}
		decided = decided && !rival.casting
	}
	return true, decided
}
