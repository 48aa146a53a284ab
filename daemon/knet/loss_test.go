package knet

import "testing"

func TestPingLoss(t *testing.T) {
	var h pingHistory
	ping := func(count, loseEvery int) {
		for i := range count {
			if h.sent(); loseEvery == 0 || i%loseEvery != 0 {
				h.answered()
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
