package throttle

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// Rounds is the number of values of [Window.Round].
const Rounds = 4

// Window is the congestion window towards one neighbour. In each round, the sender transmits a window of bytes and then a
// probe. The reply shows that the bytes have left the network and the neighbour's socket, and starts the next round.
// The zero value is an open window of the minimum size.
type Window struct {
	size, used int
	round      uint16
	base       time.Duration // the round trip without queues
	probes     int           // in this round
	path       pathmon.Path
	retryAt    clock.Instant
}

// Open reports whether another frame may be sent.
func (w *Window) Open() bool { return w.used < max(w.size, tuning.LeastNozzleWindow) }

// Sent records a frame.
func (w *Window) Sent(bytes int) { w.used += bytes }

// Round identifies the probes of the current round.
func (w *Window) Round() uint16 { return w.round }

// ProbeAt returns when a closed window needs its next probe.
func (w *Window) ProbeAt() clock.Instant { return w.retryAt }

// Probe records a probe, and reports whether to pad it. A queue that is too short for the window then drops it as well.
func (w *Window) Probe(now clock.Instant, roundTrip, timeout time.Duration) (pad bool) {
	if w.path.Since(now.Add(-2*tuning.RoundTripMemory)) == 0 || roundTrip < w.base { // a path without probes is empty
		w.base = roundTrip
	}
	w.probes++
	w.path.Sending(now)
	w.retryAt = now.Add(timeout + tuning.QueueDelay)
	return w.probes == 1 && w.size > 2*tuning.LeastNozzleWindow
}

// Reply opens the window if the reply is that of the current round. backlog says whether frames have waited for it.
func (w *Window) Reply(now clock.Instant, round uint16, backlog bool) {
	if w.probes == 0 || round != w.round {
		return
	}
	w.path.Responded(now, w.path.SentAt(0), 0)
	switch w.size = max(w.size, tuning.LeastNozzleWindow); {
	case w.probes > 1:
		w.size /= 2
	case w.path.RTT.Latest > w.base+tuning.NozzleDelay:
		w.size -= w.size / 4
	case backlog:
		w.size = min(w.size+w.size/8, 2*tuning.HeavyBurst)
	}
	w.used, w.probes, w.retryAt, w.round = 0, 0, 0, (w.round+1)%Rounds
}
