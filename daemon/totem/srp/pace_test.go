package srp

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// wireRing is a ring with nothing but flow control: a rotation takes its time and that of the frames that are sent.
type wireRing struct {
	cfg     Config
	base    time.Duration // of a rotation without messages
	frame   time.Duration // of one message
	room    uint32        // messages that a receiver can hold; what is beyond is lost
	backlog []uint32      // of each node
	flows   []flowControl
	paces   []pace
	tok     wire.Token
	seq     seq.Num
	sent    []int
	now     time.Duration
	last    []time.Duration
	asked   int // rotations for which the token asks for what was lost
}

func newWireRing(base, frame time.Duration, backlog ...uint32) *wireRing {
	r := &wireRing{base: base, frame: frame, backlog: backlog, room: 1 << 20}
	r.cfg = Config{Adapt: true, MissCountConst: 5}
	r.cfg.normalize()
	r.flows, r.paces = make([]flowControl, len(backlog)), make([]pace, len(backlog))
	r.sent, r.last = make([]int, len(backlog)), make([]time.Duration, len(backlog))
	for i := range r.paces {
		r.paces[i].measure(base) // in the recovery
	}
	r.now = base
	return r
}

func (r *wireRing) rotate(n int) {
	for range n {
		burst := uint32(0)
		if r.asked--; r.asked <= 0 {
			r.tok.RTR = r.tok.RTR[:0]
		}
		for i := range r.paces {
			r.tok.TokenSeq = r.tok.TokenSeq.Next()
			f, p := &r.flows[i], &r.paces[i]
			p.visit(&r.cfg, &r.tok, r.now-r.last[i], r.backlog[i], f)
			r.last[i] = r.now
			visit, window := p.windows(&r.cfg)
			k := min(f.allowed(&r.cfg, &r.tok, visit, window, len(r.paces), r.backlog[i]), r.backlog[i])
			f.update(&r.tok, k)
			r.sent[i] += int(k)
			burst += k
			for j := range r.paces {
				if j != i && k > 0 {
					r.paces[j].heard(totem.NodeID(i + 1))
				}
			}
			r.now += r.base/time.Duration(len(r.paces)) + time.Duration(k)*r.frame
		}
		if burst > r.room && r.asked <= 0 {
			r.tok.RTR, r.asked = make([]wire.RTR, min(burst-r.room, wire.MaxRTR)), 5
		}
	}
}

// rate runs the ring until the windows have found their size, and returns the messages in a second from then on.
func (r *wireRing) rate() float64 {
	r.rotate(3000)
	clear(r.sent)
	from := r.now
	r.rotate(10000)
	sum := 0
	for _, n := range r.sent {
		sum += n
	}
	return float64(sum) / (r.now - from).Seconds()
}

func TestPace(t *testing.T) {
	const many = 2000
	t.Run("a local network", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 2*time.Microsecond, many, 0, 0)
		if got := r.rate(); got < 350_000 {
			t.Errorf("%.0f messages a second", got)
		}
		if r.paces[0].took > 1400*time.Microsecond {
			t.Errorf("a rotation takes %v", r.paces[0].took)
		}
	})
	t.Run("far away", func(t *testing.T) {
		r := newWireRing(10*time.Millisecond, 2*time.Microsecond, many, 0, 0)
		if got := r.rate(); got < 10*1700 {
			t.Errorf("%.0f messages a second, 3.1 sends 1700", got)
		}
	})
	t.Run("a slow wire", func(t *testing.T) {
		r := newWireRing(200*time.Microsecond, 120*time.Microsecond, many, 0, 0)
		r.rate()
		if r.paces[0].took > 3*time.Millisecond {
			t.Errorf("a rotation takes %v", r.paces[0].took)
		}
	})
	t.Run("somebody waits for a few messages", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 5*time.Microsecond, many, 1)
		r.rate()
		if r.paces[0].took > 600*time.Microsecond {
			t.Errorf("a rotation takes %v", r.paces[0].took)
		}
		r.backlog[1] = 0
		r.rate()
		if r.paces[0].took < 900*time.Microsecond {
			t.Errorf("a rotation takes %v when nobody waits", r.paces[0].took)
		}
	})
	t.Run("somebody waits for a few messages, and frames are large", func(t *testing.T) {
		r := newWireRing(60*time.Microsecond, 90*time.Microsecond, many, 1)
		r.cfg.NetMTU = 65446
		r.rotate(1000)
		if r.paces[0].took > 400*time.Microsecond {
			t.Errorf("a rotation takes %v", r.paces[0].took)
		}
		r.backlog[1] = 0
		r.rate()
		if visit, _ := r.paces[0].windows(&r.cfg); visit < startVisit {
			t.Errorf("%d messages in a visit when nobody waits", visit)
		}
	})
	t.Run("a receiver that holds little", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, time.Microsecond, many, 0, 0)
		r.room = 200
		r.rotate(3000)
		lost := 0
		for range 1000 {
			r.rotate(1)
			if r.asked == 5 { // they are asked for from now on
				lost++
			}
		}
		if _, w := r.paces[0].windows(&r.cfg); lost > 30 || w < 400 {
			t.Errorf("%d times lost in 1000 rotations, window %d", lost, w)
		}
		if l := r.paces[0].limit; l != LimitLoss && !r.paces[0].careful {
			t.Error(l)
		}
	})
	t.Run("equal shares", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 2*time.Microsecond, many, many, many, many, many, many, many, many)
		r.rate()
		low, high := r.sent[0], r.sent[0]
		for _, n := range r.sent {
			low, high = min(low, n), max(high, n)
		}
		if float64(low) < 0.8*float64(high) {
			t.Errorf("shares %v", r.sent)
		}
	})
	t.Run("who comes late", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 2*time.Microsecond, many, 0)
		r.rate()
		r.backlog[1] = many
		r.rotate(200)
		clear(r.sent)
		r.rotate(1000)
		if float64(r.sent[1]) < 0.8*float64(r.sent[0]) {
			t.Errorf("shares %v", r.sent)
		}
	})
	t.Run("settings are bounds", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 2*time.Microsecond, many, 0)
		r.cfg.WindowSize, r.cfg.MaxMessages = 100, 40
		r.rate()
		if visit, window := r.paces[0].windows(&r.cfg); visit > 40 || window > 100 || r.paces[0].limit != LimitSetting {
			t.Errorf("%d %d %v", visit, window, r.paces[0].limit)
		}
	})
	t.Run("nothing to send", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 2*time.Microsecond, 3, 3)
		r.rate()
		if visit, window := r.paces[0].windows(&r.cfg); visit != startVisit || window != startWindow || r.paces[0].limit != LimitDemand {
			t.Errorf("%d %d %v", visit, window, r.paces[0].limit)
		}
	})
}

// The further away the nodes are, the more a rotation must carry. Lost frames are asked for again, and are no reason for small
// windows.
func TestFarAway(t *testing.T) {
	flood := func(t *testing.T, trip time.Duration, loss float64, adapt bool) (rate float64, gathers uint64) {
		w := newWorld(t, 1, 3)
		w.keep = false
		w.delay = func() time.Duration { return trip / 2 }
		w.config = func(c *Config) {
			c.Check = false
			if c.Adapt = adapt; adapt {
				c.WindowSize, c.MaxMessages = 0, 0
			}
		}
		for _, n := range w.nodes {
			n.boot()
		}
		w.runUntilFormed(20 * time.Second)
		w.runFor(time.Second)
		got := 0
		w.onEvent = func(n *node, e event) {
			if n.id == 2 && e.config == nil {
				got++
			}
		}
		before := w.node(2).m.Stats(w.now).GatherEntered
		w.loss = loss
		src := w.node(1).src
		frame := make([]byte, 8)
		const length = 6 * time.Second
		for end := w.now.Add(length); w.now < end; w.runFor(trip / 4) {
			for len(src.queues[0]) < 1000 {
				src.queue(frame)
			}
			w.node(1).m.Wake(w.now)
			w.node(1).execute()
		}
		return float64(got) / length.Seconds(), w.node(2).m.Stats(w.now).GatherEntered - before
	}
	for _, trip := range []time.Duration{2 * time.Millisecond, 10 * time.Millisecond, 50 * time.Millisecond} {
		for _, loss := range []float64{0, 0.001, 0.01} {
			t.Run(fmt.Sprintf("%v, %.1f %% lost", trip, 100*loss), func(t *testing.T) {
				t.Parallel()
				was, rings := flood(t, trip, loss, false)
				is, newRings := flood(t, trip, loss, true)
				t.Logf("%6.0f messages a second, with fixed windows %5.0f: %4.1f; %d and %d new rings", is, was, is/was, newRings, rings)
				if is < 5*was || newRings > rings {
					t.Error("not enough")
				}
			})
		}
	}
}
