package knet

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

// An ICMP error does not say which run it is about. A late one must cost no more than a round trip.
func TestLatePortUnreachable(t *testing.T) {
	w := newWorld(t, 2, 1, nil)
	w.RunFor(3 * time.Second)
	a, b := w.nodes[0], w.nodes[1]
	a.locals[0].fault(net.Fault{To: netip.AddrPortFrom(addr(0, 2), 5405), Err: unix.ECONNREFUSED, Remote: true})
	w.RunFor(time.Millisecond)
	a.Send(all("still there"))
	w.RunFor(time.Millisecond)
	b.expect("still there")
}

// A clone has taken over from a daemon that had sent more, and the peer cannot tell them apart.
func TestRetransmitResetsWindowOfPeer(t *testing.T) {
	w := newWorld(t, 2, 1, nil)
	w.RunFor(6 * time.Second)
	a, b := w.nodes[0], w.nodes[1]
	a.env.Incarnation, a.out.seq = 1, 1000
	a.Send(all("original"))
	w.RunFor(time.Second)
	b.expect("original")

	fragmented := strings.Repeat("x", 5000)
	a.out.seq = 10
	a.Send(all(fragmented))
	w.RunFor(time.Second)
	b.expect()
	a.Send([]Message{{Data: []byte(fragmented), Again: true}})
	w.RunFor(time.Second)
	b.expect(fragmented)
}

func TestRoundTripAgesByTheClock(t *testing.T) {
	w := newWorld(t, 2, 1, nil)
	w.RunFor(10 * time.Minute)
	live := &w.nodes[0].hosts[0].links[0].live
	for _, delay := range []time.Duration{100 * time.Millisecond, time.Millisecond} {
		w.delay = delay
		w.RunFor(6 * time.Second)
		if got := live.RoundTrip(); (got - 2*delay).Abs() > 20*time.Millisecond {
			t.Errorf("the estimate is %v for a round trip of %v", got, 2*delay)
		}
		if got := live.Latency.Average(); got > 10*time.Millisecond {
			t.Errorf("the published average has jumped to %v", got)
		}
	}
}
