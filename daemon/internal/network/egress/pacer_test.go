package egress

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// sink is a socket that hands each datagram to a function.
type sink struct {
	net.Socket
	take func([]byte)
}

func (s *sink) Send(b *net.Batch) {
	for _, d := range b.Deliveries() {
		for _, f := range b.Runs()[d.Run].Frames {
			b.Stats.Datagrams++
			s.take(f)
		}
	}
	b.Reset()
}

func TestPacer(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name           string
		count          int // each takes 1 ms
		maxDelay, want time.Duration
		then           func(*pacer)
	}{
		{"rate", 100, time.Minute, 99 * ms, nil},
		{"deadline", 100, 20 * ms, 20 * ms, nil},
		{"full queue", 2 * maxQueued, time.Minute, maxQueued * ms, nil},
		{"flush", 100, time.Minute, 0, (*pacer).flush},
		{"pacing ends", 100, time.Minute, 2 * ms, func(p *pacer) { p.rate = 0 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			world := simloop.New()
			p := newPacer(world.NewNode())
			p.rate, p.maxDelay = 8*megabit, c.maxDelay
			start, last, next := world.Now(), world.Now(), 0
			var sockets [2]sink
			var batches [2]net.Batch
			for i := range sockets {
				sockets[i].take = func(f []byte) {
					if got := int(binary.BigEndian.Uint32(f)); got != next || got%2 != i {
						t.Fatalf("socket %d sends datagram %d, want %d", i, got, next)
					}
					last, next = world.Now(), next+1
				}
			}
			frame := make([]byte, 1000-headerBytes)
			for i := range c.count {
				binary.BigEndian.PutUint32(frame, uint32(i))
				batches[i%2].Frame(frame)
				batches[i%2].To(&net.Addr{})
				p.send(&sockets[i%2], &batches[i%2])
			}
			if c.then != nil {
				c.then(p)
			}
			world.RunFor(time.Minute)
			if took := last.Sub(start); next != c.count || (took-c.want).Abs() > ms {
				t.Errorf("%d datagrams in %v, want %d in %v", next, took, c.count, c.want)
			}
			if n := batches[0].Stats.Datagrams; n != uint64(c.count/2) {
				t.Errorf("%d datagrams counted, want %d", n, c.count/2)
			}
		})
	}
}

func TestVisitDoesNotAllocate(t *testing.T) {
	for _, step := range []int{0, 1} {
		world := simloop.New()
		c := New(world.NewNode(), logsys.Discard())
		c.rate = rateControl{step: step, probeAt: clock.Never}
		s, to, frame := &socket{&sink{take: func([]byte) {}}, c}, &net.Addr{}, make([]byte, 1400)
		var b net.Batch
		var last seq.Num
		allocs := testing.AllocsPerRun(1000, func() {
			c.Visit(last, 3, time.Second)
			for range 30 {
				last = last.Next()
				c.Sending(last, len(frame), srp.Original)
				b.Frame(frame)
			}
			b.To(to)
			s.Send(&b)
			c.EndBurst()
			world.RunFor(time.Millisecond)
		})
		if allocs != 0 {
			t.Errorf("step %d: %v allocations per visit", step, allocs)
		}
	}
}
