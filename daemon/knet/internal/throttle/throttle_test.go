package throttle

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// The window settles where a round queues for about the target delay.
func TestWindowFollowsTheLink(t *testing.T) {
	const roundTrip = 2 * time.Millisecond
	var w Window
	now := clock.Instant(time.Hour)
	for _, perByte := range []time.Duration{80, 800, 160} { // 100, 10 and 50 Mbit/s
		for round := range 200 {
			var queued time.Duration
			for ; w.Open(); queued += 1000 * perByte {
				w.Sent(1000)
			}
			w.Probe(now, roundTrip, 2*roundTrip)
			now = now.Add(roundTrip + queued)
			if w.Reply(now, (w.Round()+1)%Rounds, true); w.Open() {
				t.Fatal("the reply of another round opens the window")
			}
			w.Reply(now, w.Round(), true)
			if round > 50 && (queued < tuning.NozzleDelay/2 || queued > 3*tuning.NozzleDelay/2) {
				t.Fatalf("%v per byte: round %d queues for %v", perByte, round, queued)
			}
		}
	}
}

func TestBudgetGrantsItsShare(t *testing.T) {
	var b Budget
	granted := 0
	for ms := range time.Duration(3000) {
		if now := clock.Instant(time.Hour + ms*time.Millisecond); b.AvailableAt(time.Millisecond) <= now {
			b.Charge(now, time.Millisecond)
			granted++
		}
	}
	if granted < 1000 || granted > 1002 {
		t.Errorf("%d of 3000 ms", granted)
	}
}
