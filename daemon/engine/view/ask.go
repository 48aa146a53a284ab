package view

import (
	"encoding/binary"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// question is one that a client of this node waits for. Clients of early releases have none: they decide themselves how long
// they wait.
type question struct {
	number uint32
	msg    []byte // nil once it is sent through the ring
	direct bool   // it was told to each node
	sent   bool   // it has come back through the ring, so all members have it
	wants  map[totem.NodeID]bool
	has    map[totem.NodeID]bool
	timer  service.Timer
}

// libAsk passes a question on to all nodes.
func (e *Engine) libAsk(c service.Conn, req []byte) {
	r, err := ipcmsg.ParseViewAskRequest(req)
	patterns, short := strings.CutSuffix(r.Patterns, "\n"+ipcmsg.ViewShort)
	res := cserr.OK
	switch {
	case err != nil || !valid(patterns):
		res = cserr.InvalidParam
	case service.IsReadOnly(c):
		res = e.askReadOnly(c, patterns, short)
	case short:
		e.withCensus(patterns, func() {
			if e.conns[c.ID()] != nil {
				e.ask(c, patterns)
			}
		})
	case e.mcast(ipcmsg.ExecViewMsg{Conn: c.ID(), Body: []byte(r.Patterns)}.Append(nil, ipcmsg.ExecViewAsk, binary.NativeEndian)) != nil:
		res = cserr.TryAgain
	}
	c.Reply(ipcmsg.ViewAskResponse{Error: res, Node: uint32(e.api.NodeID())}.Append(nil))
}

func valid(patterns string) bool {
	for line := range strings.Lines(patterns) {
		if _, err := path.Match(strings.TrimSpace(line), ""); err != nil {
			return false
		}
	}
	return true
}

func (e *Engine) mcast(msg []byte) error {
	// Without a flow, each status query would make all clients wait for the longest backlog.
	return service.McastFlow(e.api, totem.Flow{Group: "corosync view"}, totem.Agreed, msg)
}

// ask answers for this node, and asks the others what differs there.
func (e *Engine) ask(c service.Conn, patterns string) {
	e.forget(c.ID())
	t := e.tell(patterns)
	if own := e.short(&ipcmsg.ViewQuestion{}, t, true); own != nil {
		c.Event(ipcmsg.AppendViewAnswerEvent(nil, own))
	}
	e.last = max(e.last+1, 1)
	q := &question{number: e.last, wants: e.awaited(), has: map[totem.NodeID]bool{}}
	e.open[c.ID()] = q
	if len(e.api.Members()) <= 1 {
		e.end(c.ID(), cserr.OK)
		return
	}
	body := ipcmsg.ViewQuestion{Patterns: patterns, Short: true, Ring: ringName(e.api.Ring()), Sums: t.sums}
	q.msg = ipcmsg.ExecViewMsg{Conn: c.ID(), Question: q.number, Body: body.Append(nil)}.Append(nil, ipcmsg.ExecViewAsk, binary.NativeEndian)
	q.direct = e.indirect == 0 && len(q.wants) > 0
	e.indirect = max(e.indirect-1, 0)
	e.wait(c.ID(), q)
	if !q.direct || !e.tellAll(q) {
		e.resort(c.ID(), q)
	}
}

// tellAll tells a question to each node, which then tells its answer to this one. Through the ring each node would get all answers, 4,000
// packets for one look at 64 nodes, and the token would go round for a while.
func (e *Engine) tellAll(q *question) bool {
	for id := range q.wants {
		if !e.api.Tell(id, q.msg) {
			return false
		}
	}
	return true
}

// resort sends a question through the ring.
func (e *Engine) resort(conn uint64, q *question) {
	q.direct = false
	e.wait(conn, q)
	e.pass(q)
}

// Told takes a question or an answer of another node.
func (e *Engine) Told(from totem.NodeID, msg []byte, foreign bool) {
	switch ipcmsg.Order(foreign).Uint32(msg) & 0xffff {
	case ipcmsg.ExecViewAsk:
		e.answer(from, msg, foreign, true)
	case ipcmsg.ExecViewAnswer:
		e.execAnswer(from, msg, foreign)
	}
}

// pass sends a question, unless another one has not come back. Otherwise they would pile up while there is no ring.
func (e *Engine) pass(q *question) {
	if !e.flying && !q.direct && q.msg != nil {
		e.flying = true
		e.send(q.msg)
		q.msg = nil
	}
}

// wait gives the next answer its time. What nodes tell each other may be lost, and early releases do not know of it. So the question then
// goes through the ring.
func (e *Engine) wait(conn uint64, q *question) {
	clock.Cancel(&q.timer)
	patience := silence + time.Duration(len(e.api.Members()))*visit
	if q.direct {
		patience /= 2
	}
	q.timer = e.api.After(patience, func() {
		if q.direct {
			e.indirect = indirect
			e.resort(conn, q)
			return
		}
		if !q.sent {
			e.end(conn, cserr.Timeout)
			return
		}
		for id := range q.wants {
			e.mute[id] = true
		}
		e.end(conn, cserr.OK)
	})
}

// returned is called when a question of this node has come back through the ring.
func (e *Engine) returned(m *ipcmsg.ExecViewMsg) {
	if q := e.open[m.Conn]; q != nil && q.number == m.Question {
		q.sent = true
		if len(q.wants) == 0 {
			e.end(m.Conn, cserr.OK)
		}
	}
	e.flying = false
	for _, conn := range slices.Sorted(maps.Keys(e.open)) {
		e.pass(e.open[conn])
	}
}

// execAnswer gives the answer of a node to the client that has asked.
func (e *Engine) execAnswer(from totem.NodeID, msg []byte, foreign bool) {
	delete(e.mute, from)
	m, err := ipcmsg.ParseExecView(msg, ipcmsg.Order(foreign))
	if err != nil || totem.NodeID(m.Node) != e.api.NodeID() {
		return
	}
	c, q := e.conns[m.Conn], e.open[m.Conn]
	e.chargeResponse(c, len(msg))
	if c == nil || m.Question != 0 && (q == nil || q.number != m.Question) {
		return
	}
	if q != nil && q.has[from] {
		return
	}
	c.Event(ipcmsg.AppendViewAnswerEvent(nil, m.Body))
	if q == nil {
		return
	}
	q.has[from] = true
	if delete(q.wants, from); len(q.wants) == 0 {
		e.end(m.Conn, cserr.OK)
		return
	}
	e.wait(m.Conn, q)
}

// end tells a client that no more answers will come.
func (e *Engine) end(conn uint64, res cserr.Error) {
	e.forget(conn)
	if c := e.conns[conn]; c != nil {
		c.Event(ipcmsg.AppendViewEndEvent(nil, res))
	}
}

// forget drops the question of a client.
func (e *Engine) forget(conn uint64) {
	if q := e.open[conn]; q != nil && q.timer != nil {
		q.timer.Stop()
	}
	delete(e.open, conn)
}
