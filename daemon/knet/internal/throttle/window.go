package throttle

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

const (
	// The bounds of a window, in bytes.
	minWindow, maxWindow = 3 << 10, 256 << 10
	// targetDelay is the queueing delay above which a window shrinks.
	targetDelay = 10 * time.Millisecond
	// probeTimeout is added to two round trips.
	probeTimeout = 50 * time.Millisecond
	// idle is the time without a probe after which the round trip is taken to be that of an empty path.
	idle = 2 * time.Second

	// Rounds is the number of values of [Window.Round].
	Rounds = 4
)

// Window is the congestion window towards one neighbour. In each round, the sender transmits a window of bytes and then a
// probe. The reply shows that the bytes have left the network and the neighbour's socket, and starts the next round.
// The zero value is an open window of the minimum size.
type Window struct {
	size, used int
	round      uint16
	base       time.Duration // the round trip without queues
	probes     int           // in this round
	probedAt   clock.Instant
	retryAt    clock.Instant
}

// Open reports whether another frame may be sent.
func (w *Window) Open() bool { return w.used < max(w.size, minWindow) }

// Sent records a frame.
func (w *Window) Sent(bytes int) { w.used += bytes }

// Round identifies the probes of the current round.
func (w *Window) Round() uint16 { return w.round }

// ProbeAt returns when a closed window needs its next probe.
func (w *Window) ProbeAt() clock.Instant { return w.retryAt }

// Probe records a probe, and reports whether to pad it. A queue that is too short for the window then drops it as well.
func (w *Window) Probe(now clock.Instant, roundTrip time.Duration) (pad bool) {
	if w.probedAt == 0 || now.Sub(w.probedAt) > idle || roundTrip < w.base {
		w.base = roundTrip
	}
	w.probes++
	w.probedAt, w.retryAt = now, now.Add(2*roundTrip+probeTimeout)
	return w.probes == 1 && w.size > 2*minWindow
}

// Reply opens the window if the reply is that of the current round. backlog says whether frames have waited for it.
func (w *Window) Reply(now clock.Instant, round uint16, backlog bool) {
	if w.probes == 0 || round != w.round {
		return
	}
	switch w.size = max(w.size, minWindow); {
	case w.probes > 1:
		w.size /= 2
	case now.Sub(w.probedAt) > w.base+targetDelay:
		w.size -= w.size / 4
	case backlog:
		w.size = min(w.size+w.size/8, maxWindow)
	}
	w.used, w.probes, w.retryAt, w.round = 0, 0, 0, (w.round+1)%Rounds
}
