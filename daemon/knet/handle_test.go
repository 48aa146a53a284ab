package knet

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net"
)

func all(s string) []Message { return []Message{{Data: []byte(s)}} }

var testKey = bytes.Repeat([]byte("0123456789abcdef"), 16)

func encrypted(s *Settings) { s.Crypto = &Crypto{Cipher: "aes256", Hash: "sha256", Key: testKey} }

// expect fails unless a node has received just these messages.
func (n *node) expect(want ...string) {
	n.world.t.Helper()
	got := n.take()
	if !slices.Equal(got, want) {
		for i, s := range got {
			got[i] = fmt.Sprintf("%.20s(%d)", s, len(s))
		}
		n.world.t.Errorf("node %d received %v, want %d messages", n.set.Node, got, len(want))
	}
}

func TestMessages(t *testing.T) {
	for _, crypto := range []func(*Settings){nil, encrypted} {
		w := newWorld(t, 3, 1, crypto)
		w.RunFor(2 * time.Second)
		long := strings.Repeat("0123456789", 6543)
		w.nodes[0].Send([]Message{
			{Data: []byte("one")}, {Data: []byte(long)}, {To: 2, Data: []byte("only two")}, {Data: []byte("last")}, {To: 9, Data: []byte("nobody")}, {},
		})
		w.RunFor(time.Second)
		w.nodes[1].expect("one", long, "only two", "last")
		w.nodes[2].expect("one", long, "last")
		w.nodes[0].expect()
	}
}

// A message of the size that Whole tells makes datagrams of one size, that fit into one passage through the network, and one more would not.
func TestWhole(t *testing.T) {
	for _, crypto := range []func(*Settings){nil, encrypted} {
		w := newWorld(t, 2, 1, crypto)
		w.RunFor(2 * time.Second)
		a := w.nodes[0]
		a.Send(all("the first"))
		var sizes []int
		w.pass = func(_, _ netip.AddrPort, frame []byte) bool {
			sizes = append(sizes, len(frame))
			return true
		}
		a.Send([]Message{{Data: make([]byte, a.Whole())}})
		n := len(sizes)
		if n == 0 || slices.Min(sizes) != slices.Max(sizes) || n*sizes[0] > net.MaxSegmentsBytes || (n+1)*sizes[0] <= net.MaxSegmentsBytes {
			t.Errorf("%d bytes make datagrams of %v", a.Whole(), sizes)
		}
	}
}

// A cluster that starts together is connected within a second.
func TestStart(t *testing.T) {
	w := newWorld(t, 3, 2, nil)
	w.RunFor(time.Second)
	for _, n := range w.nodes {
		for _, h := range n.hosts {
			for _, l := range h.links[:2] {
				if !l.live.Up() || l.mtu.Payload() != 1446 {
					t.Errorf("node %d: link %d to %d: up %t, fragments of %d bytes", n.set.Node, l.local.id, h.ID, l.live.Up(), l.mtu.Payload())
				}
			}
		}
	}
}

// An idle node wakes for its pings, for the answers and for those of others, and for nothing else.
func TestIdle(t *testing.T) {
	w := newWorld(t, 3, 2, nil)
	for _, n := range w.nodes[1:] { // nodes do not start at the same time
		n.stop()
		w.RunFor(200 * time.Millisecond)
		w.start(n.set)
	}
	w.RunFor(10 * time.Second)
	turns := 0
	w.nodes[0].loop.OnTurnEnd(func() { turns++ })
	w.sent = 0
	w.RunFor(15 * time.Second)
	t.Logf("%d turns and %d datagrams in 15 s", turns, w.sent)
	if turns > 15*12 {
		t.Errorf("%d turns in 15 s", turns)
	}
	// 3 nodes, 2 peers, 2 links, a ping and a pong each 750 ms.
	if w.sent > 3*2*2*2*22 {
		t.Errorf("%d datagrams in 15 s", w.sent)
	}
}

func TestLinkLoss(t *testing.T) {
	for _, c := range []struct {
		name string
		cut  func(w *world)
		why  string
		max  time.Duration
	}{
		{"silence", func(w *world) {
			w.pass = func(from, _ netip.AddrPort, _ []byte) bool { return from.Port() != 5405 }
		}, "is down: no reply for 15", 1600 * time.Millisecond},
		{"one direction", func(w *world) {
			w.pass = func(from, to netip.AddrPort, _ []byte) bool { return from != netip.AddrPortFrom(addr(0, 2), 5405) }
		}, "is down: no reply for 15", 1600 * time.Millisecond},
		{"interface", func(w *world) { w.nodes[0].watch[addr(0, 1)](net.State{}) }, "is down: the interface of 10.0.0.1 is down", time.Millisecond},
		{"closed port", func(w *world) { w.nodes[1].watch[addr(0, 2)](net.State{}) }, "is down: connection refused by 10.0.0.2:5405", 800 * time.Millisecond},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, 2, 2, nil)
			w.RunFor(5 * time.Second)
			a, b := w.nodes[0], w.nodes[1]
			a.Send(all("before"))
			w.RunFor(time.Millisecond)
			b.expect("before")
			c.cut(w)
			w.RunFor(c.max)
			if !a.said(c.why) {
				t.Errorf("no line says %q", c.why)
			}
			a.Send(all("after"))
			w.RunFor(time.Millisecond)
			b.expect("after")
		})
	}
}

// A link loses everything. A message that is sent again goes another way, and so do all that follow, to this host and back.
// Doubt ends with the first answer to a ping.
func TestDoubt(t *testing.T) {
	for _, p := range []Policy{Passive, RoundRobin} {
		t.Run(p.String(), func(t *testing.T) {
			w := newWorld(t, 3, 2, func(s *Settings) { s.Policy = p })
			w.RunFor(5 * time.Second)
			a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
			for _, n := range w.nodes {
				n.Send(all("hello"))
				w.RunFor(time.Millisecond)
			}
			for _, n := range w.nodes {
				n.take()
			}
			dead := netip.AddrPortFrom(addr(0, 2), 5405)
			first := 0
			w.pass = func(from, to netip.AddrPort, frame []byte) bool {
				if frame[1] == 0 && to.Port() == 5405 {
					first++
				}
				return from != dead && to != dead
			}
			token := Message{To: 2, Data: []byte("token")}
			for len(b.got) > 0 || first == 0 {
				b.take()
				a.Send([]Message{token})
				w.RunFor(time.Millisecond)
			}
			b.expect()
			token.Again = true
			a.Send([]Message{token})
			for range 4 {
				a.Send(all("more"))
			}
			w.RunFor(time.Millisecond)
			b.expect("token", "more", "more", "more", "more")
			c.expect("more", "more", "more", "more")
			if p == Passive {
				b.Send([]Message{{To: 3, Data: []byte("token")}})
				w.RunFor(time.Millisecond)
				c.expect("token")
			}
			if a.said("is down") || b.said("is down") {
				t.Error("a link is down already")
			}
			w.pass = nil
			w.RunFor(time.Second)
			for _, n := range a.hosts {
				if n.links[0].doubt != 0 || n.links[1].doubt != 0 {
					t.Errorf("links to %v are still in doubt", n)
				}
			}
		})
	}
}

// One of two links loses each twentieth message, and answers its pings. It is left for longer and longer, and taken again when
// it has been whole for a while. When the other one fails completely, it is still the better one.
func TestLossyLink(t *testing.T) {
	w := newWorld(t, 2, 2, nil)
	w.RunFor(5 * time.Second)
	a, b := w.nodes[0], w.nodes[1]
	sent, lost, first := 0, 0, 0
	lossy := func(_, to netip.AddrPort, frame []byte) bool {
		if frame[1] != 0 || to.Port() != 5405 {
			return true
		}
		first++
		return first%20 != 0
	}
	// Tokens go to and fro. One that is lost is sent again after a while.
	run := func(d time.Duration) {
		sent, lost, first = 0, 0, 0
		for end := w.Now().Add(d); w.Now() < end; sent++ {
			token := Message{To: 2, Data: []byte("token")}
			a.Send([]Message{token})
			for w.RunFor(time.Millisecond); len(b.take()) == 0; w.RunFor(time.Millisecond) {
				lost++
				w.RunFor(200 * time.Millisecond)
				token.Again = true
				a.Send([]Message{token})
			}
		}
	}
	w.pass = lossy
	run(60 * time.Second)
	if lost > 10 {
		t.Errorf("%d of %d messages were lost in a minute", lost, sent)
	}
	w.pass = func(from, to netip.AddrPort, frame []byte) bool { return to.Port() == 5405 && lossy(from, to, frame) }
	run(time.Second)
	if lost > 5 || first == 0 {
		t.Errorf("%d of %d messages were lost when the other link failed", lost, sent)
	}
	w.pass = nil
	run(60 * time.Second)
	w.pass = lossy
	run(10 * time.Millisecond)
	if first == 0 {
		t.Error("the link that works again is not used")
	}
}

// Packets over a size are dropped on the way. Messages go on in smaller fragments soon.
func TestBlackHole(t *testing.T) {
	w := newWorld(t, 2, 1, encrypted)
	w.RunFor(5 * time.Second)
	w.limitPaths(1200)
	a, b := w.nodes[0], w.nodes[1]
	long := strings.Repeat("x", 10000)
	for range 30 {
		a.Send(all(long))
		w.RunFor(100 * time.Millisecond)
	}
	b.take()
	a.Send(all(long))
	w.RunFor(100 * time.Millisecond)
	b.expect(long)
	if a.said("is down") || b.said("is down") {
		t.Error("a link went down")
	}
	w.RunFor(10 * time.Second)
	if !a.said("possible MTU misconfiguration detected. kernel is reporting MTU: 1500 bytes for host 2 link 0") {
		t.Error("nothing is said of the MTU")
	}
}

// restarted lets node 1 send a hundred messages, which arrive within a time, and start anew.
func restarted(w *world, within time.Duration) *node {
	w.RunFor(3 * time.Second)
	for range 100 {
		w.nodes[0].Send(all("x"))
	}
	w.RunFor(within)
	w.nodes[1].take()
	w.nodes[0].stop()
	return w.start(w.nodes[0].set)
}

// A node that starts anew is heard although its numbers begin anew.
func TestRestart(t *testing.T) {
	w := newWorld(t, 2, 1, nil)
	a := restarted(w, time.Second)
	w.RunFor(3 * time.Second)
	a.Send(all("again"))
	w.RunFor(time.Second)
	w.nodes[1].expect("again")
}

// A node that starts anew is heard although the others have heard of its numbers first.
func TestRestartHeardLate(t *testing.T) {
	w := newWorld(t, 3, 1, nil)
	a := restarted(w, time.Millisecond)
	w.pass = func(from, to netip.AddrPort, _ []byte) bool {
		return from.Addr() != addr(0, 1) || to.Addr() != addr(0, 2)
	}
	w.RunFor(700 * time.Millisecond)
	w.nodes[2].take()
	a.Send(all("only the third"))
	w.RunFor(time.Millisecond)
	w.nodes[2].expect("only the third")
	w.pass = nil
	w.RunFor(2 * time.Second)
	if w.nodes[1].said("has no active links") {
		t.Error("node 2 has noticed that node 1 was away: this test shows nothing")
	}
	a.Send(all("again"))
	w.RunFor(time.Millisecond)
	w.nodes[1].expect("again")
}

// The numbers wrap around, and some are announced by a ping.
func TestNumbers(t *testing.T) {
	w := newWorld(t, 2, 1, nil)
	w.RunFor(3 * time.Second)
	a, b := w.nodes[0], w.nodes[1]
	const count = 70000
	var batch []Message
	for i := range count {
		if batch = append(batch, Message{Data: fmt.Append(nil, i)}); len(batch) == 50 {
			a.Send(batch)
			batch = batch[:0]
			w.RunFor(100 * time.Microsecond)
		}
	}
	w.RunFor(time.Second)
	got := b.take()
	if len(got) != count {
		t.Fatalf("%d of %d messages", len(got), count)
	}
	for i, s := range got {
		if s != fmt.Sprint(i) {
			t.Fatalf("message %d is %s", i, s)
		}
	}
	if pings := b.hosts[0].links[0].stats.RxPingPackets; pings < count/8191 {
		t.Errorf("%d pings", pings)
	}
}

func TestPolicies(t *testing.T) {
	for policy, want := range map[Policy][2]int{Passive: {0, 100}, Active: {100, 100}, RoundRobin: {50, 50}} {
		t.Run(policy.String(), func(t *testing.T) {
			w := newWorld(t, 2, 2, func(s *Settings) {
				s.Policy = policy
				s.Links[1].Priority = 5
			})
			w.RunFor(3 * time.Second)
			for range 100 {
				w.nodes[0].Send(all("x"))
				w.RunFor(time.Millisecond)
			}
			if got := len(w.nodes[1].take()); got != 100 {
				t.Errorf("%d messages", got)
			}
			links := w.nodes[0].hosts[0].links
			got := [2]int{int(links[0].stats.TxDataPackets), int(links[1].stats.TxDataPackets)}
			if got != want {
				t.Errorf("links carried %v packets, want %v", got, want)
			}
		})
	}
}

// The key changes on one node after the other, and no message is lost.
func TestNewKey(t *testing.T) {
	other := &Crypto{Cipher: "aes128", Hash: "sha1", Key: bytes.Repeat([]byte("z"), 200)}
	first := &Crypto{Cipher: "aes256", Hash: "sha256", Key: testKey}
	for _, c := range [][2]*Crypto{{first, other}, {nil, first}, {first, nil}} {
		w := newWorld(t, 3, 1, func(s *Settings) { s.Crypto = c[0] })
		w.RunFor(3 * time.Second)
		sent := 0
		chat := func() {
			for _, n := range w.nodes {
				n.Send(all(fmt.Sprint(sent)))
				sent++
			}
			w.RunFor(50 * time.Millisecond)
		}
		for _, step := range []func(*node){
			func(n *node) { n.prepare(c[1]) },
			func(n *node) { n.SwitchCrypto() },
			func(n *node) { n.FinishCrypto() },
		} {
			for _, n := range w.nodes {
				step(n)
				chat()
			}
		}
		for _, n := range w.nodes {
			if got := len(n.take()); got != sent*2/3 {
				t.Errorf("node %d received %d messages, want %d", n.set.Node, got, sent*2/3)
			}
			if n.said("is down") {
				t.Errorf("node %d lost a link", n.set.Node)
			}
		}
		// What is sent with the old key, or in clear, is refused from now on.
		b := w.nodes[1]
		before := b.stats.unreadable
		s := w.sockets[netip.AddrPortFrom(addr(0, 1), 5405)]
		w.transmit(s, netip.AddrPortFrom(addr(0, 2), 5405), []byte("\x01\x81\x00\x01 in clear, with a key or without"))
		w.RunFor(time.Millisecond)
		if got := b.stats.unreadable - before; c[1] != nil && got != 1 {
			t.Errorf("%d packets refused, want 1", got)
		}
	}
}

// A node that reads its configuration late hears what was sent meanwhile, and is heard by those that are done.
func TestNewKeyLate(t *testing.T) {
	w := newWorld(t, 3, 1, encrypted)
	w.RunFor(3 * time.Second)
	a, late, c := w.nodes[0], w.nodes[1], w.nodes[2]
	apply := func(n *node) { n.prepare(&Crypto{Cipher: "aes128", Hash: "sha512", Key: testKey}) }
	long := strings.Repeat("x", 5000)
	apply(a)
	apply(c)
	a.SwitchCrypto()
	c.SwitchCrypto()
	a.Send(all("to whom it may concern"))
	w.RunFor(time.Millisecond)
	a.FinishCrypto()
	w.RunFor(50 * time.Millisecond)
	late.expect()
	apply(late)
	w.RunFor(time.Millisecond)
	late.expect("to whom it may concern")
	late.Send([]Message{{Data: []byte(long)}, {To: 1, Data: []byte("one")}})
	w.RunFor(time.Millisecond)
	a.expect(long, "one")
	c.take()
	c.Send(all("new"))
	w.RunFor(time.Millisecond)
	late.SwitchCrypto()
	late.FinishCrypto()
	c.FinishCrypto()
	late.Send(all("done"))
	w.RunFor(2 * time.Second)
	a.expect("new", "done")
	c.expect("done")
	for _, n := range w.nodes {
		if n.said("is down") || n.said("Unable to decrypt") {
			t.Errorf("node %d complains", n.set.Node)
		}
	}
}

// A node with another key is named once, not for each packet.
func TestWrongKey(t *testing.T) {
	w := newWorld(t, 2, 1, func(s *Settings) {
		encrypted(s)
		if s.Node == 2 {
			s.Crypto.Key = bytes.Repeat([]byte("?"), 128)
		}
	})
	w.RunFor(30 * time.Second)
	lines := 0
	for _, s := range w.nodes[0].log {
		if strings.Contains(s, "rx: Unable to decrypt packet from 10.0.0.2:5405 (size 80)!") && strings.Contains(s, "node 2 (n2)") {
			lines++
		}
	}
	if lines != 1 {
		t.Errorf("%d lines in 30 s", lines)
	}
}

// Nothing is allocated for a message, whatever its size.
func TestAllocations(t *testing.T) {
	w := newWorld(t, 3, 1, encrypted)
	w.RunFor(3 * time.Second)
	a := w.nodes[0]
	drop := a.locals[0]
	drop.socket = dropSocket{}
	batch := []Message{{Data: make([]byte, 100)}, {Data: make([]byte, 60000)}, {To: 2, Data: make([]byte, 60)}}
	a.Send(batch)
	if n := testing.AllocsPerRun(100, func() { a.Send(batch) }); n > 0 {
		t.Errorf("%v allocations to send 3 messages", n)
	}
}

type dropSocket struct{}

func (dropSocket) Send(b *net.Batch)       { b.Reset() }
func (dropSocket) Receive(*net.Inbox) bool { return true }
func (dropSocket) Close()                  {}

// Every compression arrives. zstd goes only to hosts that have shown that they know it.
func TestCompression(t *testing.T) {
	text := strings.Repeat("all work and no play ", 2000)
	for _, model := range []string{"zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd"} {
		w := newWorld(t, 3, 1, func(s *Settings) {
			encrypted(s)
			s.Compression = Compression{Model: model, Level: 1}
		})
		w.RunFor(3 * time.Second)
		a := w.nodes[0]
		a.Send([]Message{{Data: []byte(text)}, {Data: []byte("short")}})
		w.RunFor(time.Millisecond)
		w.nodes[1].expect(text, "short")
		w.nodes[2].expect(text, "short")
		if s := a.Stats(); s.TxCompressedPackets != 1 || s.TxCompressedOriginalBytes != uint64(len(text)) || s.TxCompressedSizeBytes > 5000 || s.TxUncompressedPackets != 1 {
			t.Errorf("%s: %+v", model, s)
		}
		if model != "zstd" {
			continue
		}
		a.hosts[0].zstd = false
		a.routes.stale = true
		a.Send(all(text))
		w.RunFor(time.Millisecond)
		w.nodes[1].expect(text)
		if s := a.Stats(); s.TxCompressedPackets != 1 {
			t.Error("zstd went to a host that may die of it")
		}
	}
}
