package knet

import (
	"net/netip"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net"
)

func TestOnlyLinkSurvivesInterfaceChanges(t *testing.T) {
	own := addr(0, 1)
	for name, state := range map[string]net.State{
		"other port":     {Up: true, Addr: own, Index: 3, MTU: 1500},
		"loopback":       {Up: true, Addr: own, Index: 1, MTU: 65536},
		"down interface": {Routed: true, Addr: own, Index: 2},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2, 1, nil)
			w.RunFor(5 * time.Second)
			n := w.nodes[0]
			l := n.hosts[0].links[0]
			before := l.stats
			n.watch[own](state)
			w.RunFor(time.Minute)
			if !l.live.Up() || l.stats.DownCount != before.DownCount || l.stats.TxDataErrors != before.TxDataErrors {
				t.Errorf("link was disturbed: %+v, before %+v", l.stats, before)
			}
			if warned := n.said("MTU misconfiguration"); warned || l.mtu.Size() != w.mtu {
				t.Errorf("MTU is %d, want %d; warning: %v", l.mtu.Size(), w.mtu, warned)
			}
		})
	}
}

func TestDownInterfaceFailsOverAndRecovers(t *testing.T) {
	w := newWorld(t, 2, 2, nil)
	w.RunFor(5 * time.Second)
	n := w.nodes[0]
	l := n.hosts[0].links[0]
	n.watch[addr(0, 1)](net.State{Routed: true, Addr: addr(0, 1), Index: 2})
	if l.live.Up() {
		t.Error("no immediate failover")
	}
	w.RunFor(5 * time.Second)
	if !l.live.Up() {
		t.Error("link stays down although its path works")
	}
}

func TestSubstituteAddress(t *testing.T) {
	for _, exact := range []bool{false, true} {
		w := newWorld(t, 2, 1, func(s *Settings) { s.Links[0].Exact = exact })
		n, floating := w.nodes[0], addr(0, 99)
		n.watch[addr(0, 1)](net.State{Up: true, Addr: floating, Index: 2, MTU: 1500})
		bound, warned := w.sockets[netip.AddrPortFrom(floating, 5405)] != nil, n.said("10.0.0.1; waiting for it")
		if bound == exact || warned != exact {
			t.Errorf("Exact %v: bound %v, warned %v", exact, bound, warned)
		}
	}
}
