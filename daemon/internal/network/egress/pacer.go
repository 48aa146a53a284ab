package egress

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/net"
)

const (
	// headerBytes is what Ethernet, IPv6 and UDP add to a datagram on the wire.
	headerBytes = 38 + 40 + 8
	// maxQueued bounds the queue, in datagrams. Beyond it the oldest leave early.
	maxQueued = 4096
)

// datagram is an entry of the pacer's queue.
type datagram struct {
	socket   net.Socket
	stats    *net.SendStats
	to       *net.Addr
	data     []byte // the buffer stays with the entry for reuse
	deadline clock.Instant
}

// pacer is a token bucket with one FIFO queue for all sockets. It never drops a datagram.
type pacer struct {
	turns clock.Turns
	alarm clock.Alarm

	rate     int           // bytes per second; 0 is unlimited
	maxDelay time.Duration // after which a datagram leaves regardless of the rate
	idleAt   clock.Instant // when a link of that rate would finish all that has left

	queue       []datagram // a ring, allocated on first use
	head, count int
	batch       net.Batch
}

func newPacer(turns clock.Turns) *pacer {
	p := &pacer{turns: turns}
	p.alarm = turns.NewAlarm(p.drain)
	return p
}

// send sends or queues the datagrams of b, and empties it. b.Stats counts them when they leave.
func (p *pacer) send(s net.Socket, b *net.Batch) {
	if p.rate == 0 {
		p.flush()
		s.Send(b)
		return
	}
	if p.queue == nil {
		p.queue = make([]datagram, maxQueued)
	}
	deadline := p.turns.Now().Add(p.maxDelay)
	for _, d := range b.Deliveries() {
		for _, frame := range b.Runs()[d.Run].Frames {
			if p.count == maxQueued {
				p.transmit(1)
			}
			e := p.at(p.count)
			*e = datagram{s, &b.Stats, d.To, append(e.data[:0], frame...), deadline}
			p.count++
		}
	}
	b.Reset()
	p.drain()
}

func (p *pacer) at(i int) *datagram { return &p.queue[(p.head+i)%maxQueued] }

// duration is the time that a number of bytes takes at the current rate.
func (p *pacer) duration(bytes int) time.Duration {
	if p.rate == 0 {
		return 0
	}
	return time.Duration(bytes) * time.Second / time.Duration(p.rate)
}

// drain sends what is due, and sets the alarm for the rest.
func (p *pacer) drain() {
	now, depth := p.turns.Now(), min(tuning.Granularity, p.duration(2*tuning.SampleBurst))
	p.idleAt = max(p.idleAt, now)
	n := 0
	for ; n < p.count; n++ {
		if e := p.at(n); p.idleAt.Sub(now) <= depth {
			p.idleAt = p.idleAt.Add(p.duration(len(e.data) + headerBytes))
		} else if now < e.deadline {
			// Waking at a half-full bucket keeps the rate even if the timer is late.
			p.alarm.Set(min(p.idleAt.Add(-depth/2), e.deadline))
			break
		}
	}
	p.transmit(n)
}

// flush sends all queued datagrams now.
func (p *pacer) flush() { p.transmit(p.count) }

// transmit sends the n oldest datagrams, each as a run of its own and therefore unsegmented.
func (p *pacer) transmit(n int) {
	for i := range n {
		e := p.at(i)
		p.batch.NewRun()
		p.batch.Frame(e.data)
		p.batch.To(e.to)
		if next := p.at(i + 1); i == n-1 || next.socket != e.socket || next.stats != e.stats {
			p.batch.Stats = *e.stats
			e.socket.Send(&p.batch)
			*e.stats = p.batch.Stats
		}
	}
	p.head, p.count = (p.head+n)%maxQueued, p.count-n
	if p.count == 0 {
		p.head = 0 // only as many entries get a buffer as the longest backlog needs
	}
}
