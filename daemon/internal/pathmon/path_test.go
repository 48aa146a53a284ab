package pathmon

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

const (
	ms    = time.Millisecond
	start = clock.Instant(time.Hour)
)

// The expected values follow from the formulas of RFC 9002, section 5.3.
func TestRoundTripEstimate(t *testing.T) {
	var r RTT
	for i, step := range []struct{ sample, least, smoothed, variance time.Duration }{
		{80 * ms, 80 * ms, 80 * ms, 40 * ms}, {160 * ms, 80 * ms, 90 * ms, 50 * ms}, {10 * ms, 10 * ms, 80 * ms, 57500 * time.Microsecond},
	} {
		r.add(start.Add(time.Duration(i)*ms), step.sample)
		if r.Min != step.least || r.Smoothed != step.smoothed || r.Variance != step.variance || r.Timeout() != step.smoothed+4*step.variance {
			t.Errorf("after %v: %+v", step.sample, r)
		}
	}
	if r.add(start.Add(time.Minute), time.Second); r.Smoothed < 950*ms {
		t.Errorf("an old estimate outweighs a new sample: %v", r.Smoothed)
	}
}

// Responses take up to five ping intervals, and overtake each other.
func TestLateResponsesAreNotLost(t *testing.T) {
	var p Path
	at := func(second int) clock.Instant { return start.Add(time.Duration(second) * time.Second) }
	responses := map[int][]int{}
	for now := range 200 {
		p.Sending(at(now))
		due := now + 1 + now*now%5
		responses[due] = append(responses[due], now)
		for _, sent := range responses[now] {
			p.Responded(at(now), at(sent), 0)
		}
		if got := p.Loss(); got != 0 {
			t.Fatalf("%d%% loss after %d pings", got, now)
		}
	}
}

func TestLoss(t *testing.T) {
	var p Path
	now := start
	ping := func(count, loseEvery int) {
		for i := range count {
			now = now.Add(time.Second)
			if p.Sending(now); loseEvery == 0 || i%loseEvery != 0 {
				p.Responded(now.Add(ms), now, 0)
			}
		}
	}
	for range 5 { // outages
		ping(8, 0)
		if ping(3, 1); p.Loss() != 0 {
			t.Errorf("outages count as %d%% loss", p.Loss())
		}
		p.Down()
	}
	if ping(Slots, 4); p.Loss() != 25 {
		t.Errorf("%d%%, want 25%%", p.Loss())
	}
	if ping(Slots, 0); p.Loss() != 0 {
		t.Errorf("%d%% after the loss has ended", p.Loss())
	}
}

func TestResponsesAreClassified(t *testing.T) {
	var p Path
	for i := range 5 {
		p.Sending(start.Add(time.Duration(i) * time.Second))
	}
	for i, took := range []time.Duration{5 * time.Second, ms, 100 * ms, 600 * ms} {
		sent := start.Add(time.Duration(i) * time.Second)
		p.Responded(sent.Add(took), sent, Latest(4))
		p.Responded(sent.Add(time.Minute), sent, Latest(4)) // a duplicate
	}
	want := History{Window: Window{0b11111, 0b11110}, Answered: 0b1110, Queued: 0b110, Alive: 1, Late: 1}
	if p.History != want || p.RTT.Latest != 600*ms {
		t.Errorf("got %+v, %+v", p.History, p.RTT)
	}
}

func TestRotationExpires(t *testing.T) {
	for unloaded, want := range map[bool]time.Duration{true: 100 * ms, false: ms} {
		var r Rotation
		r.Visited(start, start.Add(ms), true)
		for now := start; now < start.Add(2*time.Second); now = now.Add(100 * ms) {
			r.Visited(now, now.Add(100*ms), unloaded)
		}
		if r.Min != want || r.Smoothed > 2*r.Target(ms) {
			t.Errorf("unloaded %t: %+v", unloaded, r)
		}
	}
}

func TestBackoff(t *testing.T) {
	b := Backoff{First: time.Second, Longest: 5 * time.Second}
	for n, want := range []time.Duration{1, 2, 4, 5, 5} {
		if got := b.Nth(n); got != want*time.Second {
			t.Errorf("wait %d is %v", n, got)
		}
	}
	if soon, later := b.After(2*time.Second, time.Second), b.After(2*time.Second, b.Longest); soon != 4*time.Second || later != b.First {
		t.Errorf("%v after a short time, %v after a long one", soon, later)
	}
}

func TestPause(t *testing.T) {
	var p Pause
	due, now := start.Add(time.Second), start.Add(3*time.Second)
	if p.Running(due, start, due); p.Ending(due) != 0 {
		t.Error("an idle time counts as a pause")
	}
	p.Running(now, start, due)
	p.Running(now, now, due) // a second input of the same iteration
	if p.Ending(now) != 3*time.Second || p.Since(due) != 2*time.Second || p.Ending(now.Add(1))+p.Since(now.Add(1)) != 0 {
		t.Errorf("%+v", p)
	}
}
