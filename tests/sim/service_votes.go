package sim

import (
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/service"
	servicecore "github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

var _ servicecore.Examiner = (*process)(nil)

// votes returns what the daemon has read from its file.
func (n *serviceNode) votes() *servicecore.Votes {
	p := &n.s.Plan
	v := &servicecore.Votes{
		Of: map[uint32]uint32{}, Device: uint64(p.deviceVotes()), Total: uint64(len(n.nodelist()) + p.deviceVotes()),
		Shrinking: strings.Contains(n.read, "two_node") || p.LastManStandingMs > 0 || p.Expected > 0,
	}
	for i, votes := range p.Votes {
		v.Of[uint32(i+1)], v.Total = uint32(votes), v.Total+uint64(votes)-1
	}
	return v
}

// exchange is a connection for one request.
type exchange struct {
	conn *conn
	done func(response []byte)
}

func (*exchange) event([]byte)  {}
func (*exchange) closed(string) {}

func (x *exchange) reply(msg []byte) {
	x.done(msg)
	x.conn.p.c.world.Do(0, x.conn.disconnect)
}

// askVotequorum reports whether the daemon has taken the request.
func (n *serviceNode) askVotequorum(request []byte, done func(response []byte)) bool {
	if !n.up() || n.proc.stopping {
		return false
	}
	x := &exchange{done: done}
	if x.conn = n.proc.connect(service.Votequorum, 0, x); x.conn != nil {
		x.conn.send(request)
	}
	return x.conn != nil
}

// Examine asks the node's daemon.
func (p *process) Examine(ring uint64) {
	n := p.node
	again := func() { p.loop.After(superviseInterval, func() { p.core.Examined(0, servicecore.Evidence{}) }) }
	asked := n.askVotequorum(ipcmsg.VotequorumGetInfoRequest{}.Append(nil), func(response []byte) {
		info, err := ipcmsg.ParseVotequorumInfo(response)
		if err != nil || info.Error != cserr.OK || n.ring != ring {
			p.input(again)
			return
		}
		e := servicecore.Evidence{Votes: info.TotalVotes, Quorum: info.Quorum}
		for _, a := range n.absences().Absent {
			if a.Clean {
				e.Stopped = append(e.Stopped, a.ID)
			}
		}
		p.input(func() { p.core.Examined(ring, e) })
	})
	if !asked {
		again()
	}
}

// overrideQuorum is corosync-quorumtool -e on the first node from this one that lacks quorum, whether or not the absent nodes run.
func (n *serviceNode) overrideQuorum(*Fault) func() {
	for _, o := range slices.Concat(n.s.nodes[n.id-1:], n.s.nodes[:n.id-1]) {
		if p := o.data.current(); p != nil && !p.core.Quorate() {
			o.askVotequorum(ipcmsg.VotequorumSetExpectedRequest{ExpectedVotes: uint32(len(o.ringNodes))}.Append(nil), func(response []byte) {
				if must(ipcmsg.ParseResponseHeader(response)).Error == cserr.OK {
					o.s.reach(o.host, "quorum overridden")
				}
			})
			break
		}
	}
	return nil
}

// powerOffOutsiders makes the word of an administrator true. The nodes return at any time, also in a partition of their own.
func (n *serviceNode) powerOffOutsiders() {
	for _, o := range n.s.nodes {
		if o.up() && !slices.Contains(n.ringNodes, uint32(o.id)) {
			o.powerOff()
			n.s.unlessHealed(n.s.exp(n.s.Plan.FaultFor)+superviseInterval, o.reboot)
		}
	}
}
