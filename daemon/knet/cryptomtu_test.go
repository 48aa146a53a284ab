package knet

import (
	"net/netip"
	"strings"
	"testing"
	"time"
)

var overheads = map[string]*Crypto{
	"clear":  nil,
	"sha1":   {Cipher: "aes128", Hash: "sha1", Key: testKey},
	"sha512": {Cipher: "aes256", Hash: "sha512", Key: testKey},
}

func (n *node) prepare(c *Crypto) {
	n.set.Crypto = c
	if err := n.Apply(n.set); err != nil {
		n.world.t.Fatal(err)
	}
}

// limitPaths drops larger IP packets without an ICMP error.
func (w *world) limitPaths(mtu int) {
	w.pass = func(_, _ netip.AddrPort, frame []byte) bool { return len(frame)+28 <= mtu }
}

// Encryption changes its overhead, and one node switches seconds after the other. The path has not changed, so no
// message is lost and no black hole is reported.
func TestCryptoChangeKeepsPathMTU(t *testing.T) {
	for from := range overheads {
		for to := range overheads {
			if from == to {
				continue
			}
			t.Run(from+" to "+to, func(t *testing.T) {
				for mtu := 1500; mtu > 1400; mtu -= 7 {
					changeCrypto(t, overheads[from], overheads[to], mtu)
				}
			})
		}
	}
}

func changeCrypto(t *testing.T, from, to *Crypto, mtu int) {
	w := newWorld(t, 2, 1, func(s *Settings) { s.Crypto = from })
	w.limitPaths(mtu)
	w.RunFor(20 * time.Second)
	early, late := w.nodes[0], w.nodes[1]
	long := strings.Repeat("x", 5000)
	run := func(d time.Duration) {
		const interval = 200 * time.Millisecond
		for range d / interval {
			late.Send(all(long))
			w.RunFor(interval)
			if early.expect(long); t.Failed() {
				t.Fatalf("path MTU %d", mtu)
			}
		}
	}
	run(time.Second)
	early.prepare(to)
	late.prepare(to)
	early.SwitchCrypto()
	early.Send(all("switched"))
	run(10 * time.Second)
	late.SwitchCrypto()
	early.FinishCrypto()
	late.FinishCrypto()
	run(10 * time.Second)
	if late.Evidence(1).NarrowedAt != 0 || early.Evidence(2).NarrowedAt != 0 {
		t.Fatalf("path MTU %d: a black hole was recorded", mtu)
	}
	if mtu == w.mtu && late.said("MTU misconfiguration") {
		t.Fatal("an MTU misconfiguration was reported")
	}
}

// After a black hole, large diagnostic probes keep their former length. With more overhead, the kernel would refuse them.
func TestLargeProbeAfterCryptoChange(t *testing.T) {
	w := newWorld(t, 2, 1, nil)
	w.RunFor(5 * time.Second)
	a := w.nodes[0]
	w.limitPaths(1200)
	a.Send(all(strings.Repeat("x", 5000)))
	w.RunFor(10 * time.Second)
	if a.Evidence(2).NarrowedAt == 0 {
		t.Fatal("no black hole was recorded")
	}
	w.limitPaths(w.mtu)
	for _, step := range []func(*node){func(n *node) { n.prepare(overheads["sha512"]) }, (*node).SwitchCrypto, (*node).FinishCrypto} {
		for _, n := range w.nodes {
			step(n)
		}
	}
	w.RunFor(time.Second)
	answered := false
	a.OnProbeReply(func(_ NodeID, _ uint8, large bool) { answered = large })
	a.log = nil
	a.Probe(2, 1, true)
	w.RunFor(time.Second)
	if !answered || a.said("PMTUD link change") {
		t.Errorf("answered: %v; log: %q", answered, a.log)
	}
}

// An incident can begin at any moment of the search that follows a black hole, and its probes must show that cause.
func TestLargeProbeDuringSearch(t *testing.T) {
	w := newWorld(t, 2, 1, nil)
	w.RunFor(5 * time.Second)
	a := w.nodes[0]
	w.limitPaths(1200)
	a.Send(all(strings.Repeat("x", 5000)))
	replies := map[bool]int{}
	a.OnProbeReply(func(_ NodeID, _ uint8, large bool) { replies[large]++ })
	for id := range uint8(100) {
		a.Probe(2, id, false)
		a.Probe(2, id, true)
		w.RunFor(100 * time.Millisecond)
	}
	if replies[false] != 100 || replies[true] != 0 || a.Evidence(2).NarrowedAt == 0 {
		t.Errorf("%d small and %d large probes were answered; evidence: %+v", replies[false], replies[true], a.Evidence(2))
	}
}
