package knet

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// Replies take up to five ping intervals, and overtake each other.
func TestLateRepliesAreNotLost(t *testing.T) {
	var h pingHistory
	at := func(second int) clock.Instant { return clock.Instant(1).Add(time.Duration(second) * time.Second) }
	replies := map[int][]int{}
	for now := range 200 {
		h.sent(at(now))
		due := now + 1 + now*now%5
		replies[due] = append(replies[due], now)
		for _, sent := range replies[now] {
			h.answered(at(now), at(sent))
		}
		if got := h.percent(); got != 0 {
			t.Fatalf("%d%% loss after %d pings", got, now)
		}
	}
}

func TestPingLoss(t *testing.T) {
	var h pingHistory
	var now clock.Instant
	ping := func(count, loseEvery int) {
		for i := range count {
			now = now.Add(time.Second)
			if h.sent(now); loseEvery == 0 || i%loseEvery != 0 {
				h.answered(now.Add(time.Millisecond), now)
			}
		}
	}
	for range 5 { // outages
		ping(8, 0)
		ping(3, 1)
		h.down()
	}
	if got := h.percent(); got != 0 {
		t.Errorf("outages count as %d%% loss", got)
	}
	if ping(64, 4); h.percent() != 25 {
		t.Errorf("%d%%, want 25%%", h.percent())
	}
	if ping(64, 0); h.percent() != 0 {
		t.Errorf("%d%% after the loss has ended", h.percent())
	}
}
