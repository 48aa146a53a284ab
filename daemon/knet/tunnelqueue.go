package knet

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/knet/internal/throttle"
	"github.com/corosync-go/corosync/lcr/handover"
)

const (
	// The limits of the queue to one neighbour.
	queueFrames, queueBytes = 256, 256 << 10
	// handedBytes is the part of a queue that a live upgrade keeps. A flood must not lengthen the pause.
	handedBytes = 32 << 10
	// transmitBatch is the number of frames after which the next neighbour is served.
	transmitBatch = 8
	// firstWindowProbe is the size field of the probes of round 0. These IDs follow those of echo requests.
	firstWindowProbe = probeIDsBelow + echoIDs
)

// tunnelQueue holds the frames for one neighbour, so that a slow one delays no other.
type tunnelQueue struct {
	frames []Message
	bytes  int
	window throttle.Window
	link   int // the host.best to which the window has adapted
}

// enqueue copies a frame into the queue of its next hop, which may be nil.
func (t *Tunnel) enqueue(hop *host, m Message) {
	if hop == nil || !hop.tunnels {
		t.Stats.TxUnreachable++
		return
	}
	q := &hop.queue
	if len(q.frames) >= queueFrames || q.bytes >= queueBytes {
		t.Stats.TxOverload++
		return
	}
	var buffer []byte
	if last := len(t.free) - 1; last >= 0 {
		buffer, t.free = t.free[last], t.free[:last]
	}
	m.To, m.Data = hop.ID, append(buffer, m.Data...)
	q.frames, q.bytes = append(q.frames, m), q.bytes+cap(m.Data)
}

// dequeue removes the oldest frames, and keeps their buffers.
func (t *Tunnel) dequeue(q *tunnelQueue, count int) {
	const smallBuffer = 2048 // a larger one is kept only while frames fill it, because it counts against queueBytes
	for _, m := range q.frames[:count] {
		q.bytes -= cap(m.Data)
		if len(t.free) < queueFrames && cap(m.Data) <= max(smallBuffer, 2*len(m.Data)) {
			t.free = append(t.free, m.Data[:0])
		}
	}
	q.frames = slices.Delete(q.frames, 0, count)
}

// savedFrame is a queued frame in a live upgrade.
type savedFrame struct {
	data    []byte `handover:"data"`
	channel uint8  `handover:"channel"`
	peer    NodeID `handover:"peer"`
}

// handQueue saves or restores the oldest frames for a host.
func (t *Tunnel) handQueue(s *handover.State, n *host) {
	var frames []savedFrame
	for i, bytes := 0, 0; i < len(n.queue.frames) && bytes < handedBytes; i++ {
		m := &n.queue.frames[i]
		frames, bytes = append(frames, savedFrame{m.Data, m.channel, m.peer}), bytes+len(m.Data)
	}
	if s.Optional("nozzle frames", &frames); !s.Restored() {
		return
	}
	for _, f := range frames {
		t.enqueue(n, Message{Data: f.data, channel: f.channel, peer: f.peer})
		t.drainAt(t.h.env.Turns.Now())
	}
}

func (t *Tunnel) drainAt(at clock.Instant) {
	if t.alarm == nil {
		t.alarm = t.h.env.Turns.NewAlarm(t.drain)
	}
	t.alarm.Set(at)
}

// drain serves the queues in turn, as far as their windows and the budget allow.
func (t *Tunnel) drain() {
	h := t.h
	if h.closed {
		return
	}
	h.update()
	now, next := h.env.Turns.Now(), clock.Never
	for idle := 0; idle < len(h.hosts); idle++ {
		if at := t.tx.AvailableAt(transmitBurst); at > now {
			next = at
			break
		}
		t.cursor = (t.cursor + 1) % len(h.hosts)
		n := h.hosts[t.cursor]
		q := &n.queue
		if q.link != n.best {
			q.link, q.window = n.best, throttle.Window{}
		}
		switch {
		case len(q.frames) == 0:
		case !n.tunnels || !h.routes.reach(n.ID):
			t.Stats.TxUnreachable += uint64(len(q.frames))
			t.dequeue(q, len(q.frames))
		case q.window.ProbeAt() > now:
			next = min(next, q.window.ProbeAt())
		default:
			begin := time.Now()
			t.transmit(n, now)
			t.tx.Charge(now, time.Since(begin))
			idle = -1
		}
	}
	t.drainAt(next)
}

// transmit sends a batch from the queue of a host, and a probe if the window is then closed.
func (t *Tunnel) transmit(n *host, now clock.Instant) {
	q, count := &n.queue, 0
	for ; count < min(len(q.frames), transmitBatch) && q.window.Open(); count++ {
		size := len(q.frames[count].Data)
		q.window.Sent(size + mostAround)
		t.Stats.TxFrames++
		t.Stats.TxBytes += uint64(size)
	}
	t.h.transmit(q.frames[:count])
	t.dequeue(q, count)
	if !q.window.Open() {
		var roundTrip, timeout time.Duration // of the slowest link that carries the traffic
		for _, l := range t.h.routes.to(n.ID) {
			roundTrip, timeout = max(roundTrip, l.live.RoundTrip()), max(timeout, l.live.ResponseTimeout())
		}
		t.h.requestEcho(n, firstWindowProbe+q.window.Round(), q.window.Probe(now, roundTrip, timeout))
	}
}

// replied takes the size field of a reply to a probe.
func (t *Tunnel) replied(n *host, size uint16) {
	if round := size - firstWindowProbe; round < throttle.Rounds {
		n.queue.window.Reply(t.h.in.now, round, len(n.queue.frames) > 0)
		t.drainAt(t.h.in.now)
	}
}
