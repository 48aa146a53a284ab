package srp

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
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
	flows   []flowState
	tok     wire.Token
	seq     seq.Num
	sent    []int
	now     time.Duration
	asked   int // rotations for which the token asks for what was lost
}

func newWireRing(base, frame time.Duration, backlog ...uint32) *wireRing {
	r := &wireRing{base: base, frame: frame, backlog: backlog, room: 1 << 20}
	r.cfg = Config{Adapt: true, MissCountConst: 5, NetMTU: usualFrame}
	r.cfg.normalize()
	r.flows, r.sent, r.now = make([]flowState, len(backlog)), make([]int, len(backlog)), base
	for i := range r.flows {
		r.flows[i].window.rotation.Min = base // from the recovery
	}
	return r
}

func (r *wireRing) rotate(n int) {
	for range n {
		burst := uint32(0)
		if r.asked--; r.asked <= 0 {
			r.tok.RTR = r.tok.RTR[:0]
		}
		for i := range r.flows {
			r.tok.TokenSeq = r.tok.TokenSeq.Next()
			f := &r.flows[i]
			allowed, _ := f.beginVisit(&r.cfg, clock.Instant(r.now), &r.tok, false, len(r.flows), r.backlog[i])
			k := uint32(0)
			for ; k < min(allowed, r.backlog[i]) && !f.window.budget.spent(); k++ {
				size := min(r.cfg.NetMTU, f.window.budget.left())
				f.spend(size)
				for j := range r.flows {
					if j != i {
						r.flows[j].received(totem.NodeID(i+1), size)
					}
				}
				r.now += r.frame * time.Duration(size) / time.Duration(r.cfg.NetMTU)
			}
			f.endVisit(&r.tok, k)
			r.sent[i] += int(k)
			burst += k
			r.now += r.base / time.Duration(len(r.flows))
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
		if r.flows[0].window.rotation.Smoothed > 1400*time.Microsecond {
			t.Errorf("a rotation takes %v", r.flows[0].window.rotation.Smoothed)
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
		if r.flows[0].window.rotation.Smoothed > 3*time.Millisecond {
			t.Errorf("a rotation takes %v", r.flows[0].window.rotation.Smoothed)
		}
	})
	t.Run("somebody waits for a few messages", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 5*time.Microsecond, many, 1)
		r.rate()
		if r.flows[0].window.rotation.Smoothed > 600*time.Microsecond {
			t.Errorf("a rotation takes %v", r.flows[0].window.rotation.Smoothed)
		}
		r.backlog[1] = 0
		r.rate()
		if r.flows[0].window.rotation.Smoothed < 900*time.Microsecond {
			t.Errorf("a rotation takes %v when nobody waits", r.flows[0].window.rotation.Smoothed)
		}
	})
	t.Run("somebody waits for a few messages, and frames are large", func(t *testing.T) {
		r := newWireRing(60*time.Microsecond, 90*time.Microsecond, many, 1)
		r.cfg.NetMTU = 65446
		r.rotate(1000)
		if r.flows[0].window.rotation.Smoothed > 400*time.Microsecond {
			t.Errorf("a rotation takes %v", r.flows[0].window.rotation.Smoothed)
		}
		r.backlog[1] = 0
		r.rate()
		if visit, _ := r.flows[0].windows(&r.cfg); visit < startVisit {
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
		if _, w := r.flows[0].windows(&r.cfg); lost > 30 || w < 400 {
			t.Errorf("%d times lost in 1000 rotations, window %d", lost, w)
		}
		if l := r.flows[0].window.limit; l != LimitLoss && !r.flows[0].window.avoiding {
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
	t.Run("equal shares of a receiver that holds little", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, time.Microsecond, many, 0, 0, 0, 0, 0, 0, 0)
		r.room = 300
		r.rate()
		r.backlog = slices.Repeat([]uint32{many}, len(r.backlog))
		r.rotate(200)
		clear(r.sent)
		if r.rotate(200); float64(slices.Min(r.sent)) < 0.7*float64(slices.Max(r.sent)) {
			t.Errorf("shares %v", r.sent)
		}
	})
	t.Run("settings are bounds", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 2*time.Microsecond, many, 0)
		r.cfg.WindowSize, r.cfg.MaxMessages = 100, 40
		r.rate()
		if visit, window := r.flows[0].windows(&r.cfg); visit > 40 || window > 100 || r.flows[0].window.limit != LimitSetting {
			t.Errorf("%d %d %v", visit, window, r.flows[0].window.limit)
		}
	})
	t.Run("nothing to send", func(t *testing.T) {
		r := newWireRing(100*time.Microsecond, 2*time.Microsecond, 3, 3)
		r.rate()
		if visit, window := r.flows[0].windows(&r.cfg); visit != startVisit || window != startWindow || r.flows[0].window.limit != LimitDemand {
			t.Errorf("%d %d %v", visit, window, r.flows[0].window.limit)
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
