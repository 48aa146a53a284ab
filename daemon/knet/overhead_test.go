package knet

import (
	"net/netip"
	"testing"
	"time"
)

func TestLostHostsShareTimers(t *testing.T) {
	wakeups := func(lost int) int {
		w := relayWorld(t, lost+1, nil)
		for _, n := range w.nodes[1:] {
			n.stop()
			w.nodes[0].Send(all("refused"))
			w.RunFor(70 * time.Millisecond)
		}
		w.pass = func(_, _ netip.AddrPort, _ []byte) bool { return false }
		w.RunFor(5 * time.Second)
		turns := 0
		w.nodes[0].loop.OnTurnEnd(func() { turns++ })
		w.sent = 0
		if w.RunFor(10 * time.Second); w.sent < 40*lost || w.sent > 46*lost {
			t.Errorf("%d pings to %d hosts in 10 s, want about 40 each", w.sent, lost)
		}
		return turns
	}
	const pings, searches = 40, 20
	for _, lost := range []int{1, 5, 30} {
		if got := wakeups(lost); got > pings+searches {
			t.Errorf("%d wakeups in 10 s for %d lost hosts", got, lost)
		}
	}
}

func TestOnlyUsedPathsAreRechecked(t *testing.T) {
	short, long := []byte("x"), make([]byte, 5000)
	for name, c := range map[string]struct {
		messages []Message
		want     [2]uint64 // MTU probes to nodes 2 and 3
	}{
		"unicast":                 {[]Message{{To: 2, Data: long}}, [2]uint64{1, 0}},
		"unicast after multicast": {[]Message{{Data: short}, {To: 3, Data: long}}, [2]uint64{0, 1}},
		"multicast":               {[]Message{{Data: long}, {To: 3, Data: long}}, [2]uint64{1, 1}},
	} {
		w := newWorld(t, 3, 1, nil)
		w.RunFor(5 * time.Second)
		sender := w.nodes[0]
		for _, n := range sender.hosts {
			n.links[0].stats.TxPMTUPackets = 0
		}
		sender.Send(c.messages)
		w.RunFor(5 * time.Second)
		for i, n := range sender.hosts {
			if got := n.links[0].stats.TxPMTUPackets; got != c.want[i] {
				t.Errorf("%s: %d probes to %v, want %d", name, got, n, c.want[i])
			}
		}
	}
}
