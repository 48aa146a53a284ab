package replica

import (
	"testing"
	"time"
)

type lastRenewal struct {
	Leases
	sent time.Duration
}

func (*lastRenewal) Heard(Member, time.Duration) {}
func (l *lastRenewal) Renewed(beat Heartbeat)    { l.sent = beat.Sent }

// The latest safe heartbeat renews the lease, and earlier ones do not pile up while the member has no quorum.
func TestPendingHeartbeats(t *testing.T) {
	const lag, last = 5, 1000
	var leases lastRenewal
	m := NewWith(Member{Node: 1}, nil, nil, Options{Leases: &leases})
	m.Freeze()
	for place := uint64(lag); place <= last; place++ {
		m.Safe(place - lag)
		m.heard(m.self, Heartbeat{Sent: time.Duration(place), Duration: time.Second}, true, place)
	}
	if len(m.beats) != lag+1 || leases.sent != 0 {
		t.Errorf("%d heartbeats are pending, and number %d has renewed the lease", len(m.beats), leases.sent)
	}
	m.active = true
	if m.renewed(); leases.sent != last-lag {
		t.Errorf("heartbeat %d has renewed the lease", leases.sent)
	}
}
