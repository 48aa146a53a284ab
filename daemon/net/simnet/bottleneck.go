package simnet

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// Bottleneck is a link of limited speed behind a tail-drop queue. The zero value is unlimited.
type Bottleneck struct {
	// Rate is in bytes per second, Limit is the capacity of the queue in bytes.
	Rate, Limit int
}

// SetBottlenecks limits each interface of the host. transmit is its own queue, port that of the switch port towards it.
func (h *Host) SetBottlenecks(transmit, port Bottleneck) {
	for _, i := range h.ifaces {
		i.transmit, i.port = fifo{Bottleneck: transmit}, fifo{Bottleneck: port}
	}
}

// fifo is the state of a Bottleneck.
type fifo struct {
	Bottleneck
	emptyAt clock.Instant
}

// pass returns when a packet that arrives at the given time has left the queue; false if it is dropped.
func (f *fifo) pass(at clock.Instant, bytes int) (clock.Instant, bool) {
	if f.Rate == 0 {
		return at, true
	}
	done := max(at, f.emptyAt).Add(f.duration(bytes))
	if done.Sub(at) > f.duration(f.Limit) {
		return 0, false
	}
	f.emptyAt = done
	return done, true
}

func (f *fifo) duration(bytes int) time.Duration {
	return time.Duration(bytes) * time.Second / time.Duration(f.Rate)
}
