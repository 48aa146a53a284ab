package knet

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/knet/packet"
)

func relayWorld(t *testing.T, nodes int, change func(*Settings)) *world {
	w := newWorld(t, nodes, 1, change)
	for _, n := range w.nodes {
		n.SetRelay(true)
	}
	w.RunFor(3 * time.Second)
	return w
}

// cut drops all packets between the nodes of each pair.
func (w *world) cut(pairs ...[2]byte) {
	w.pass = func(from, to netip.AddrPort, _ []byte) bool {
		a, b := from.Addr().As4()[3], to.Addr().As4()[3]
		return !slices.Contains(pairs, [2]byte{min(a, b), max(a, b)})
	}
}

// The relay's own path to node 2 has a smaller MTU, and messages have up to the largest size.
func TestRelay(t *testing.T) {
	for _, protect := range []func(*Settings){func(*Settings) {}, encrypted} {
		w := relayWorld(t, 3, func(s *Settings) {
			protect(s)
			if s.Node != 1 {
				s.MTU = 700
			}
		})
		a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
		w.cut([2]byte{1, 2})
		a.Send([]Message{{To: 2, Data: []byte("lost"), Again: true}})
		if w.RunFor(310 * time.Millisecond); a.Relay(2) != 3 || a.Relay(3) != 0 || !a.said("relaying through node 3 (n3)") {
			t.Fatalf("the relay to node 2 is %d", a.Relay(2))
		}
		w.RunFor(5 * time.Second)
		long := strings.Repeat("0123456789abcdef", packet.MaxMessage/16)
		a.Send([]Message{{Data: []byte("one")}, {Data: []byte(long)}, {To: 3, Data: []byte("only three")}, {To: 2, Data: []byte("only two")}})
		b.Send(all("back"))
		w.RunFor(time.Millisecond)
		a.expect("back")
		b.expect("one", long, "only two")
		if got := c.take(); len(got) != 4 || !a.Reachable(2) || a.Link(2, 0).Connected {
			t.Errorf("the relay has received %d messages; node 2 reachable: %v", len(got), a.Reachable(2))
		}
		w.pass = nil
		if w.RunFor(time.Second); a.Relay(2) != 0 || b.Relay(1) != 0 {
			t.Error("still relayed a second after the repair")
		}
	}
}

func TestRelayedMessagesTakeTwoHops(t *testing.T) {
	w := relayWorld(t, 4, nil)
	w.cut([2]byte{1, 3}, [2]byte{1, 4}, [2]byte{2, 4})
	w.RunFor(5 * time.Second)
	a := w.nodes[0]
	a.Send(all("hello"))
	a.queueRelayed(2, 4, packet.RelayData, []byte("three hops"))
	a.sendPending()
	w.RunFor(time.Second)
	w.nodes[2].expect("hello")
	w.nodes[3].expect()
	if a.Reachable(4) {
		t.Errorf("node 4 is reached through node %d", a.Relay(4))
	}
}

// libknet, earlier releases and nodes with relaying off get no packet that they would not understand.
func TestRelayNeedsAllThreeNodes(t *testing.T) {
	for off := range 3 {
		w := relayWorld(t, 3, nil)
		w.nodes[off].SetRelay(false)
		w.RunFor(time.Second)
		w.cut([2]byte{1, 2})
		passes := w.pass
		w.pass = func(from, to netip.AddrPort, frame []byte) bool {
			if to.Addr() == addr(0, off+1) && packet.Type(frame[1]) == packet.Data {
				t.Errorf("node %d gets a relay probe", off+1)
			}
			return passes(from, to, frame)
		}
		if w.RunFor(5 * time.Second); w.nodes[0].Reachable(2) || w.nodes[1].Reachable(1) {
			t.Errorf("relayed although node %d has it off", off+1)
		}
	}
}

// Neither a start, a restart nor a pause is a broken path.
func TestNoRelayOnAHealthyNetwork(t *testing.T) {
	w := relayWorld(t, 4, nil)
	for i := range 20 {
		n := w.nodes[1]
		n.loop.Pause()
		w.nodes[0].Send([]Message{{To: 2, Data: []byte("token"), Again: true}})
		w.RunFor(time.Duration(i) * 170 * time.Millisecond)
		n.loop.Resume()
		w.RunFor(2 * time.Second)
		n.stop()
		w.RunFor(time.Duration(i) * 130 * time.Millisecond)
		w.start(n.set).SetRelay(true)
		w.RunFor(2 * time.Second)
		if slices.ContainsFunc(w.nodes, func(n *node) bool { return n.said("relaying") }) {
			t.Fatalf("relayed in round %d", i)
		}
	}
}

func TestRelayIgnoresUnknownPeers(t *testing.T) {
	w := relayWorld(t, 3, nil)
	a := w.nodes[0]
	for _, peer := range []NodeID{0, 1, 2, 9} {
		a.queueRelayed(2, peer, packet.RelayData, []byte("to"))
		a.queueRelayed(2, peer, packet.RelayData|packet.Forwarded, []byte("from"))
	}
	a.sendPending()
	w.RunFor(time.Millisecond)
	for _, n := range w.nodes {
		n.expect()
	}
}

// A search tries every relay, whatever other searches run beside it.
func TestRelayIsFoundBesideDeadHosts(t *testing.T) {
	const alive = 6
	for dead := range 5 {
		for via := byte(3); via <= alive; via++ {
			w := relayWorld(t, alive+dead, nil)
			for _, n := range w.nodes[alive:] {
				n.stop()
			}
			pairs := [][2]byte{{1, 2}, {2, 3}, {2, 4}, {2, 5}, {2, 6}}
			w.cut(pairs...)
			w.RunFor(10 * time.Second)
			w.cut(slices.DeleteFunc(pairs, func(p [2]byte) bool { return p[1] == via })...)
			if w.RunFor(3 * time.Second); w.nodes[0].Relay(2) != NodeID(via) {
				t.Errorf("relay %d is not found beside %d dead hosts", via, dead)
			}
		}
	}
}

// Node 2 still avoids its repaired path to node 3, which is now the only one.
func TestRelayForwardsDuringItsOwnHoldTime(t *testing.T) {
	w := relayWorld(t, 3, nil)
	a, b := w.nodes[0], w.nodes[1]
	w.cut([2]byte{2, 3})
	b.Send([]Message{{To: 3, Data: []byte("lost"), Again: true}})
	w.RunFor(310 * time.Millisecond)
	w.cut([2]byte{1, 3})
	a.queueRelayed(2, 3, packet.RelayData, []byte("forwarded"))
	a.sendPending()
	if w.RunFor(time.Millisecond); b.Relay(3) != 1 {
		t.Fatalf("the relay of node 2 is %d", b.Relay(3))
	}
	w.nodes[2].expect("forwarded")
}
