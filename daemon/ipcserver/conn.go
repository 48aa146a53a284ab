package ipcserver

import (
	"encoding/binary"
	"errors"
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/conf/readonly"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// conn is one client. It implements service.Conn.
type conn struct {
	server *Server   `handover:"-"`
	e      *endpoint `handover:"-"`
	link   link
	coro   *coroLink         `handover:"-"` // link, if it is one of the 1.x protocol
	id     uint64            `handover:"id"`
	creds  qbipc.Credentials `handover:"creds"`
	data   any

	handle func(req []byte) qbipc.Verdict // the method request, bound once
	watch  *loop.Watch                    `handover:"-"`
	mask   uint32                         `handover:"-"` // events polled for

	word      int32 `handover:"word"`      // flow control
	paused    bool  `handover:"-"`         // in Server.paused
	isClosing bool  `handover:"isClosing"` // to be disconnected at the end of the turn, or gone
	gone      bool  `handover:"gone"`
	orphan    bool  `handover:"-"`     // see orphan.go; a successor sees the hang-up again
	dirty     bool  `handover:"-"`     // in Server.dirty
	queueing  bool  `handover:"-"`     // in Server.queued
	later     bool  `handover:"later"` // the request shown last stays in the ring

	out      queue       `handover:"-"`
	saved    savedQueue  `handover:"out"` // out, during a hand-over
	reader   *loop.Watch `handover:"-"`   // while out is in use
	readerFD int         `handover:"-"`

	throttle throttle `handover:",inline"`

	lastAsked uint64 `handover:"lastAsked"` // Server.asked at the last request

	unanswered int           `handover:"-"` // requests since the last response or event
	bulkUntil  clock.Instant `handover:"-"` // see bulkRequests
	coalescing bool          `handover:"-"` // in Server.coalescer

	readOnly bool `handover:"-"` // such a connection is not handed over
	delayed  bool `handover:"-"` // in Server.quota.delayed

	procname string         `handover:"procname"`
	sent     uint32         `handover:"sent"` // events since the queue was last empty
	invalid  uint64         `handover:"invalid"`
	overload uint64         `handover:"overload"`
	drops    uint64         `handover:"drops"`
	base     qbipc.Counters `handover:"base"` // values at the last ClearStats
	usage    usage          `handover:"usage"`
}

var _ service.Conn = (*conn)(nil)

func (c *conn) ID() uint64    { return c.id }
func (c *conn) PID() int      { return int(c.creds.PID) }
func (c *conn) UID() int      { return int(c.creds.UID) }
func (c *conn) GID() int      { return int(c.creds.GID) }
func (c *conn) Data() any     { return c.data }
func (c *conn) SetData(v any) { c.data = v }

// Acknowledges says that the client waits for an answer to every request.
func (c *conn) Acknowledges() bool { return c.coro != nil }

// Close disconnects the client by the end of the turn.
func (c *conn) Close() {
	if !c.isClosing {
		c.isClosing = true
		c.server.closing = append(c.server.closing, c)
	}
}

// ready handles the events of the client's descriptor.
func (c *conn) ready(events uint32) {
	if c.isClosing || c.orphan {
		return
	}
	if events&loop.HungUp != 0 && c.coalescing {
		events |= loop.Readable // requests may have come before the hang-up
	}
	if events&loop.Writable != 0 {
		c.flush()
		c.updateEvents()
	}
	if events&loop.Readable != 0 && !c.paused {
		switch {
		case c.coro != nil:
			c.withinQuota(c.readSocket)
		case c.word == service.FlowOpen:
			c.serve()
		case c.link.HungUp():
			c.hungUp()
		default:
			// Not before now: a word that turns for a moment only costs nothing unless the client sends meanwhile.
			c.server.pause(c)
		}
	}
	if events&loop.HungUp != 0 && events&loop.Readable == 0 || events&loop.HungUp != 0 && c.paused {
		c.hungUp()
	}
}

func (c *conn) readSocket() {
	if c.coro.ReadSocket() != nil {
		c.Close()
	}
}

// serve reads one batch of requests.
func (c *conn) serve() { c.withinQuota(c.readBatch) }

func (c *conn) readBatch() {
	c.later = false
	limit := max(c.e.batch, 1)
	if c.readOnly {
		limit = 1 // the quota is checked between batches
	}
	n, err := c.link.ReadRequests(limit, c.handle)
	if n > 0 && !c.readOnly { // pipelining slows the token
		if n > 1 || c.lastAsked == c.server.asked {
			c.server.pipelining = true
		}
		c.lastAsked = c.server.asked
	}
	switch {
	case c.orphan:
		c.continueOrphan(n, err)
	case err != nil && !isTemporary(err):
		c.failed(err)
	case c.coro != nil:
		if n == limit {
			c.server.cfg.Loop.Next(c.serveMore)
		}
	case c.later, c.word != service.FlowOpen:
		c.server.pause(c)
	default:
		c.coalesce(n, limit, c.server.cfg.Loop.Now())
	}
}

// serveMore goes on where the last batch ended.
func (c *conn) serveMore() {
	if !c.isClosing {
		c.serve()
	}
}

// request handles one request.
func (c *conn) request(req []byte) qbipc.Verdict {
	if c.isClosing {
		return qbipc.Stop
	}
	metered := c.out.count > 0 && len(req) >= 4 && c.isMulticast(req)
	if metered && c.coro != nil && c.throttle.active { // over libqb the flow control word stops the client
		c.overload++
		c.Reply(tryAgain)
		return qbipc.Stop
	}
	// A throttle starts before the response. Otherwise the next fragment could overtake the flow control word, and its sender
	// would wait for a response instead of being refused.
	before := c.throttle
	if metered {
		c.throttle.multicast(c.server.cfg.Loop.Now(), len(req), &c.out, c.server.cfg.MaxQueueBytes)
		c.updateFlow()
	}
	c.unanswered++
	switch c.server.cfg.Router.Request(c.e.s, c, req) {
	case service.Later:
		c.throttle = before // the request will be shown again
		c.updateFlow()
		c.later = true
		return qbipc.Leave
	case service.Invalid:
		c.invalid++
		c.refused("invalid message", req)
		return qbipc.Stop
	case service.Denied:
		c.invalid++
	case service.Overload:
		c.overload++
		return qbipc.Stop
	}
	if c.e.word != service.FlowOpen {
		c.updateFlow() // the request may have ended an exemption
	}
	return qbipc.Next
}

// refused logs the first refusals of a connection, and then ever fewer.
func (c *conn) refused(what string, req []byte) {
	if n := c.invalid; n&(n-1) == 0 && !c.readOnly {
		c.server.log.Infof("*** %s() %s! size:%d error:%d", c.e.s.Short, what, len(req), 7)
	}
}

// Reply answers a request. If the response ring has no room, the client does not take its answers. The answer is then
// dropped, as in the C daemon.
func (c *conn) Reply(parts ...[]byte) {
	if c.isClosing || c.orphan {
		return
	}
	c.unanswered = 0
	switch err := c.link.Respond(parts...); {
	case err == nil:
	case isTemporary(err), errors.Is(err, unix.EMSGSIZE):
		c.drops++
	default:
		c.failed(err)
	}
}

// Event sends an event now or, behind others that wait, later.
func (c *conn) Event(parts ...[]byte) { c.event(parts, true) }

// EventLater implements service.Postponer.
func (c *conn) EventLater(parts ...[]byte) { c.event(parts, false) }

// event sends an event. The client wakes up for it if that is wanted, or if it has to make room.
func (c *conn) event(parts [][]byte, wake bool) {
	if c.isClosing || c.orphan {
		return
	}
	if c.readOnly && !c.server.quota.chargeEvent() {
		c.overrun(fmt.Sprintf("read-only clients have exceeded their share of the event loop (%d%%)", 100/readOnlyShare))
		return
	}
	c.unanswered = 0
	if c.out.count > 0 {
		c.enqueue(parts)
		return
	}
	switch err := c.link.Event(parts...); {
	case err == nil:
		c.sent++
		if wake {
			c.markDirty()
		}
		if c.coro != nil {
			c.server.freeMemory() // it may have kept a piece of a message
		}
	case isTemporary(err):
		c.sent = 0
		c.markDirty()
		c.enqueue(parts)
	case errors.Is(err, unix.EMSGSIZE):
		c.drops++
		if c.readOnly {
			c.Close() // it could flood the log
		}
		c.server.log.Errorf("event for pid %d on %s exceeds the message size of the connection", c.creds.PID, c.e.s.Short)
	default:
		c.failed(err)
	}
}

func (c *conn) enqueue(parts [][]byte) {
	s := c.server
	limit := s.cfg.MaxQueueBytes
	if c.readOnly {
		limit = min(limit, readonly.MaxQueueBytes)
	}
	if c.out.push(parts); c.out.bytes > limit {
		c.overrun(fmt.Sprintf("the per-client queue limit is exceeded (%d bytes)", limit))
		return
	}
	if !c.queueing {
		c.queueing = true
		s.queued = append(s.queued, c)
		s.queueTimer.Set(s.cfg.Loop.Now().Add(s.queueWait))
		c.watchReader()
	}
	s.freeMemory()
}

// isMulticast reports whether the throttle applies to a request.
func (c *conn) isMulticast(req []byte) bool {
	fn := binary.NativeEndian.Uint32(req)
	return fn < uint32(len(c.e.s.Lib)) && c.e.s.Lib[fn].Bulk
}

// tryAgain is a bare header with that error.
var tryAgain = ipcmsg.AppendResponse(nil, 0, cserr.TryAgain)

// relieve reports to the throttle that the client has read n events, and resumes its requests if that ends the throttle.
func (c *conn) relieve(n int) {
	was := c.throttle.active
	if c.throttle.drained(c.server.cfg.Loop.Now(), n, &c.out); was && !c.throttle.active {
		c.updateFlow()
		c.server.retry = true
	}
}

// watchReader makes the loop turn when the client takes an event.
//
// The protocol has no message for that. But the client also takes a byte off its socket, and the kernel reports this to an
// edge-triggered poll for writing. That needs a descriptor of its own, as the other one is level-triggered. If it fails, the
// timer has to do.
func (c *conn) watchReader() {
	one := usage{descriptors: 1}
	if c.readOnly || !c.server.fits(one, c.creds.UID == 0) {
		return
	}
	fd, err := unix.FcntlInt(uintptr(c.link.Fd()), unix.F_DUPFD_CLOEXEC, 3)
	if err != nil {
		return
	}
	w, err := c.server.cfg.Loop.Watch(fd, loop.Writable|unix.EPOLLET, loop.Medium, func(uint32) {})
	if err != nil {
		unix.Close(fd)
		return
	}
	c.reader, c.readerFD = w, fd
	c.server.take(one)
}

func (c *conn) unwatchReader() {
	if c.reader != nil {
		c.reader.Remove()
		unix.Close(c.readerFD)
		c.server.giveBack(usage{descriptors: 1})
		c.reader = nil
	}
}

// drain moves waiting events into the ring.
func (c *conn) drain() (n int, empty bool) {
	for c.out.count > 0 {
		err := c.link.Event(c.out.front()...)
		if isTemporary(err) {
			break
		}
		switch {
		case err == nil:
			c.sent++
			n++
		case errors.Is(err, unix.EMSGSIZE):
			c.drops++
		default:
			c.failed(err)
			return n, true
		}
		c.out.pop()
	}
	if n > 0 {
		c.markDirty()
	}
	if c.out.count == 0 {
		if c.coro != nil {
			c.coro.Drained()
		}
		if c.server.log.Enabled(logsys.Debug) {
			c.server.log.Debugf("Q empty, queued:%d sent:%d.", 0, c.sent)
		}
		c.sent = 0
		return n, true
	}
	return n, false
}

func (c *conn) markDirty() {
	if !c.dirty {
		c.dirty = true
		c.server.dirty = append(c.server.dirty, c)
	}
}

// flush sends the wake-ups for events.
func (c *conn) flush() {
	if c.gone || c.orphan {
		return
	}
	if err := c.link.Flush(); err != nil {
		c.failed(err)
		return
	}
	c.updateEvents()
}

// updateFlow sets the word that the client reads before it sends: that of its service, or what its own queue makes of it.
func (c *conn) updateFlow() {
	word := c.e.word
	if word == service.FlowOffBulk && c.exempt() {
		word = service.FlowOpen
	}
	if word == service.FlowOpen && c.throttle.active {
		word = service.FlowOffBulk
	}
	if c.word == word || c.isClosing || c.coro != nil {
		return // over coroipc requests are refused one by one
	}
	c.word = word
	if c.link.SetFlowControl(int(word)) != nil {
		c.Close()
	}
}

// exempt reports whether the client may send although the send queue is long.
func (c *conn) exempt() bool {
	r, ok := c.server.cfg.Router.(interface{ Exempt(service.Conn) bool })
	return ok && r.Exempt(c)
}

// updateEvents polls for the events that can be handled now. A hang-up is always reported.
func (c *conn) updateEvents() {
	var m uint32
	if !c.paused && !c.coalescing && !c.delayed {
		m |= loop.Readable
	}
	if c.link.WantWrite() {
		m |= loop.Writable
	}
	if m == c.mask || c.gone {
		return
	}
	if err := c.watch.SetEvents(m); err != nil {
		c.Close()
		return
	}
	c.mask = m
}

// statsPrefix is the prefix of the connection's statistics keys.
func (c *conn) statsPrefix() string {
	return fmt.Sprintf("stats.ipcs.service%d.%d.%#x.", c.e.s.ID, c.creds.PID, c.id)
}
