package sim

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// daemonView stands for the daemon's incident history, which needs real files.
type daemonView struct {
	daemon     *proc
	ring       uint64
	ringNodes  []uint32
	departures map[uint32]absence

	// tokens are the last two of the ring. confirmations counts those since its synchronization.
	tokens        [2]clock.Instant
	confirmations int
}

type absence struct {
	ipcmsg.Absence
	since clock.Instant
}

// observeRing runs after each iteration of the daemon's loop.
func (n *serviceNode) observeRing() {
	if p := n.daemon.node.Driver().Progress(); !p.Forming && p.TokenAt != n.tokens[1] {
		if n.tokens = [2]clock.Instant{n.tokens[1], p.TokenAt}; !n.daemon.node.Router().Syncing() {
			n.confirmations++
		}
	}
}

// lastContact ignores a token that has waited in the socket of a paused daemon.
func (n *serviceNode) lastContact() clock.Instant {
	if n.tokens[1].Sub(n.tokens[0]).Milliseconds() > int64(n.s.Plan.TokenMs[0]/2) {
		return n.tokens[0]
	}
	return n.tokens[1]
}

// upgraded follows a live upgrade of the node's daemon, which keeps its history and its clients.
func (n *serviceNode) upgraded(old *proc) {
	if n.arbiter != nil && n.arbiter.daemon == old {
		n.arbiter.daemon = n.proc
	}
	if n.daemon == old {
		if n.daemon = n.proc; n.s.plan.Fencing {
			n.proc.loop.OnTurnEnd(n.observeRing)
		}
	}
}

// installed takes a regular configuration of the node's daemon.
func (n *serviceNode) installed(ring uint64, members []totem.NodeID) {
	if n.daemon != n.proc {
		n.daemonView = daemonView{daemon: n.proc, departures: map[uint32]absence{}}
		if n.s.plan.Fencing {
			n.proc.loop.OnTurnEnd(n.observeRing)
		}
	}
	for _, id := range n.ringNodes {
		other := n.s.nodes[id-1]
		n.departures[id] = absence{since: n.lastContact(), Absence: ipcmsg.Absence{
			Seen: n.ring, Clean: other.ring == n.ring && other.daemon.stopping, Detection: n.s.Plan.ringRecovery(), Unconfirmed: n.confirmations < 3,
		}}
	}
	now := n.s.world.Now()
	n.ring, n.ringNodes, n.tokens, n.confirmations = ring, nil, [2]clock.Instant{now, now}, 0
	for _, id := range members {
		n.ringNodes = append(n.ringNodes, uint32(id))
	}
}

func (n *serviceNode) absences() ipcmsg.Absences {
	all := ipcmsg.Absences{Ring: n.ring}
	for _, id := range n.nodelist() {
		a := n.departures[id].Absence
		if a.Seen != 0 {
			a.Silent = n.s.since(n.departures[id].since)
		}
		if a.ID = id; slices.Contains(n.ringNodes, id) {
			all.Members = append(all.Members, a.NamedNode)
		} else {
			all.Absent = append(all.Absent, a)
		}
	}
	return all
}
