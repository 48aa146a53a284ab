package knet

import (
	"net/netip"
	"testing"
	"time"
)

// A short doubt of the preferred link coincides with a change of another link. Afterwards the node must still name
// the preferred link as best, and must still fail over at once when a peer leaves it.
func TestDoubtDoesNotChangePreferredLink(t *testing.T) {
	w := newWorld(t, 2, 2, nil)
	a, b := w.nodes[0], w.nodes[1]
	w.pass = func(from, _ netip.AddrPort, _ []byte) bool { return from.Port() == 5405 }
	w.RunFor(5 * time.Second)
	w.pass = nil
	peer := a.hosts[0]
	peer.links[0].doubt = w.Now().Add(5 * time.Second) // only a later ping ends it
	w.RunFor(4 * time.Second)
	if !peer.links[1].live.Up() || peer.links[0].trust() != doubted {
		t.Fatal("link 1 did not come up while link 0 was doubted")
	}
	w.RunFor(15 * time.Second)
	if a.said("best link: 1") {
		t.Error("the log names link 1 as best, although link 0 works and comes first")
	}

	b.Send(all("on link 0"))
	w.RunFor(time.Millisecond)
	w.pass = func(from, _ netip.AddrPort, _ []byte) bool { return from.Port() != 5405 }
	b.Send([]Message{{To: 1, Data: []byte("on link 1"), Again: true}})
	w.RunFor(time.Millisecond)
	a.expect("on link 0", "on link 1")
	a.Send(all("reply"))
	w.RunFor(time.Millisecond)
	b.expect("reply")
}
