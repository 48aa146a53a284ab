package sim

import (
	"bytes"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// daemonLink has a process's connections to the CPG and quorum services.
type daemonLink struct {
	group, votes *conn
	counting     bool   // the daemon reports which messages are safe
	place        uint64 // of the last message
	outbox       [][]byte
}

// mailbox passes what a connection receives to a process. Each has its own latency, so the two services race.
type mailbox struct {
	p                *process
	latency          time.Duration
	onReply, onEvent func(ipcmsg.ResponseHeader, []byte)
}

func (m mailbox) reply(msg []byte)  { m.post(m.onReply, msg) }
func (m mailbox) event(msg []byte)  { m.post(m.onEvent, bytes.Clone(msg)) }
func (m mailbox) closed(how string) { m.p.exit("daemon " + how) }

func (m mailbox) post(handle func(ipcmsg.ResponseHeader, []byte), msg []byte) {
	if handle != nil {
		m.p.s.world.Do(m.latency, func() { m.p.input(func() { handle(must(ipcmsg.ParseResponseHeader(msg)), msg) }) })
	}
}

// must is for errors that no simulated fault causes. The run reports the panic as a violation.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (p *process) connect() {
	latency := func() time.Duration { return between(p.s.rnd, 10*time.Microsecond, 3*time.Millisecond) }
	p.group = p.node.proc.connect(service.CPG, p.self.Process, mailbox{p, latency(), p.joined, p.groupEvent})
	p.votes = p.node.proc.connect(service.Quorum, p.self.Process, mailbox{p, latency(), nil, p.quorumEvent})
	p.votes.send(ipcmsg.QuorumModelGetTypeRequest{Model: ipcmsg.QuorumModelV1}.Append(nil))
	p.votes.send(ipcmsg.QuorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil))
	p.join()
}

func (p *process) disconnect() {
	p.group.disconnect()
	p.votes.disconnect()
}

func (p *process) join() {
	request := ipcmsg.CPGJoinRequest{Group: []byte(p.unit.group), PID: p.self.Process, Flags: ipcmsg.CPGFlagDeliverInitialTotemConf}
	if p.file == nil || !p.oldRelease && !p.node.cRules && int(p.node.id) > p.s.plan.WithoutSafe {
		request.Flags |= ipcmsg.CPGFlagTellSafe
	}
	p.group.send(request.Append(nil))
}

func (p *process) joined(h ipcmsg.ResponseHeader, _ []byte) {
	if h.Error != cserr.OK {
		p.loop.After(20*time.Millisecond, p.join)
	}
}

func (p *process) Send(msg []byte) {
	p.s.sent++
	p.s.fifo.send(p, msg)
	p.outbox = append(p.outbox, ipcmsg.CPGMcastRequest{Guarantee: ipcmsg.CPGAgreed, Payload: msg}.Append(nil))
	p.flush()
}

// flush sends the outbox, unless the process is in a blocking write.
func (p *process) flush() {
	if p.blocked == 0 {
		for _, request := range p.outbox {
			p.group.send(request)
		}
		p.outbox = p.outbox[:0]
	}
}

func (p *process) quorumEvent(h ipcmsg.ResponseHeader, msg []byte) {
	if h.ID == ipcmsg.QuorumEventV1Quorum {
		e := must(ipcmsg.ParseQuorumV1QuorumEvent(msg))
		p.core.Quorum(e.RingID.Seq, e.Quorate)
	}
}

func (p *process) groupEvent(h ipcmsg.ResponseHeader, msg []byte) {
	if p.state != nil {
		p.node.advanceTriggers(h.ID)
	}
	switch h.ID {
	case ipcmsg.CPGEventDeliver:
		p.deliver(must(ipcmsg.ParseCPGDeliverEvent(msg)))
	case ipcmsg.CPGEventSafe:
		p.counting = true
		p.core.Safe(must(ipcmsg.ParseCPGSafeEvent(msg)).Messages)
	case ipcmsg.CPGEventConfchg:
		e := must(ipcmsg.ParseCPGConfchgEvent(msg))
		newRing := slices.ContainsFunc(slices.Concat(e.Left, e.Joined), func(a ipcmsg.CPGAddress) bool {
			return a.Reason == ipcmsg.CPGReasonNodeDown || a.Reason == ipcmsg.CPGReasonNodeUp
		})
		p.log("view", "%v", membersOf(e.Members))
		p.s.fifo.view(p, membersOf(e.Left), membersOf(e.Joined))
		p.core.View(membersOf(e.Members), membersOf(e.Left), newRing)
	case ipcmsg.CPGEventTotemConfchg:
		e := must(ipcmsg.ParseCPGTotemConfchgEvent(msg))
		p.log("formed", "ring %d %v", e.RingID.Seq, e.Members)
		p.core.Formed(e.RingID.Seq, e.Members)
	}
}

func (p *process) deliver(e ipcmsg.CPGDeliverEvent) {
	if p.counting {
		p.place++
	}
	p.s.delivered++
	p.s.deliveredToServices++
	p.node.received += len(e.Payload)
	if p.s.opt.Log != nil && p.s.opt.LogLevel >= 0 {
		p.log("deliver", "kind %d from %d/%d, %d bytes, writes %v", e.Payload[0], e.NodeID, e.PID, len(e.Payload), writesIn(e.Payload))
	}
	from := replica.Member{Node: e.NodeID, Process: e.PID}
	p.s.fifo.deliver(p, from, e.Payload)
	p.core.Deliver(from, p.place, e.Payload)
}

func membersOf(list []ipcmsg.CPGAddress) (members []replica.Member) {
	for _, a := range list {
		members = append(members, replica.Member{Node: a.NodeID, Process: a.PID})
	}
	return members
}
