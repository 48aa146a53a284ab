package liveness

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

var timers = Timers{Interval: 750 * time.Millisecond, Timeout: 1500 * time.Millisecond, PongCount: 2, Precision: 2048}

// peer is a link with an owner that does what it is told, and a peer that answers after a while.
type peer struct {
	Link
	now     clock.Instant
	rtt     time.Duration // 0: no answer
	pings   int
	asleep  bool
	changes []bool
}

func newPeer() *peer {
	p := &peer{now: clock.Instant(time.Hour), rtt: time.Millisecond}
	p.SetTimers(timers)
	return p
}

// run lets d pass.
func (p *peer) run(d time.Duration) {
	end := p.now.Add(d)
	var answer, sent clock.Instant
	for {
		if down, _ := p.Expire(p.now); down {
			p.changes = append(p.changes, false)
		}
		if p.Due(p.now) {
			p.pings++
			p.Pinged(p.now)
			if p.rtt > 0 {
				sent, answer = p.now, p.now.Add(p.rtt)
			}
		}
		at := p.Next()
		if answer != 0 && answer <= at {
			at = answer
		}
		if at > end {
			p.now = end
			return
		}
		p.now = max(p.now, at)
		if answer != 0 && p.now >= answer {
			answer = 0
			if p.Pong(p.now, sent) {
				p.changes = append(p.changes, true)
			}
		}
	}
}

func TestUpAndDown(t *testing.T) {
	p := newPeer()
	p.rtt = 0
	p.run(10 * time.Second)
	if p.Up() || p.pings < 20 || p.pings > 21 {
		t.Fatalf("up %t after %d pings without an answer", p.Up(), p.pings)
	}
	p.rtt = time.Millisecond
	p.run(2 * time.Second)
	if !p.Up() {
		t.Fatal("down although pings are answered")
	}
	p.run(10 * time.Second)
	if got := p.Latency.Average(); got != time.Millisecond {
		t.Errorf("latency %v", got)
	}
	p.rtt = 0
	p.run(700 * time.Millisecond) // the last answer is up to 750 ms old
	if !p.Up() {
		t.Error("down before the timeout")
	}
	p.run(900 * time.Millisecond)
	if p.Up() {
		t.Error("up after the timeout")
	}
	// It takes three answers again.
	p.rtt = time.Millisecond
	before := p.pings
	for !p.Up() {
		p.run(time.Millisecond)
	}
	if n := p.pings - before; n != 3 || len(p.changes) != 3 {
		t.Errorf("up after %d answers; changes %v", n, p.changes)
	}
}

func TestRecoveryDoesNotDependOnTheInterval(t *testing.T) {
	for _, interval := range []time.Duration{250 * time.Millisecond, 750 * time.Millisecond, 7500 * time.Millisecond} {
		p := newPeer()
		p.SetTimers(Timers{Interval: interval, Timeout: 2 * interval, PongCount: 2, Precision: 2048})
		if p.run(time.Second); !p.Down() {
			t.Fatalf("interval %v: not up a second after the start", interval)
		}
		if p.run(500 * time.Millisecond); !p.Up() {
			t.Errorf("interval %v: not up again after half a second", interval)
		}
	}
}

// A process that has slept does not take the link down for the pings that it has not sent.
func TestSleep(t *testing.T) {
	p := newPeer()
	p.run(10 * time.Second)
	p.now = p.now.Add(time.Minute)
	p.run(10 * time.Second)
	if len(p.changes) != 1 {
		t.Errorf("changes %v", p.changes)
	}
	p.now = p.now.Add(time.Minute)
	p.rtt = 0
	p.run(2 * time.Second)
	if p.Up() {
		t.Error("up although nobody answers after the sleep")
	}
}

// Answers that come too late, or that nobody has asked for, do not count.
func TestStrangeAnswers(t *testing.T) {
	p := newPeer()
	for range 10 {
		for _, sent := range []clock.Instant{0, -5, p.now + 1, p.now.Add(-2 * time.Second)} {
			if p.Pong(p.now, sent) || p.Answered() {
				t.Fatalf("an answer to %d counts at %d", sent, p.now)
			}
		}
	}
}

// FuzzLink does anything to a link. It is never asked too often, and Next says when it has something to do.
func FuzzLink(f *testing.F) {
	f.Add([]byte{0, 10, 1, 0, 2, 200, 3, 4, 0, 50})
	f.Fuzz(func(t *testing.T, in []byte) {
		p := newPeer()
		for ; len(in) >= 2; in = in[2:] {
			v := time.Duration(in[1]) * 20 * time.Millisecond
			switch in[0] % 6 {
			case 0:
				before := p.pings
				p.run(v)
				if n := p.pings - before; n > int(v/(tuning.UrgentPing*7/8))+2 {
					t.Fatalf("%d pings in %v", n, v)
				}
			case 1:
				p.rtt = v
			case 2:
				p.now = p.now.Add(v)
			case 3:
				p.Pong(p.now, p.now.Add(-v))
			case 4:
				p.Down()
			case 5:
				p.Seen(p.now)
			}
			if p.Up() && !p.Answered() {
				t.Fatal("up without an answer")
			}
		}
	})
}
