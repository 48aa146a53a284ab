package knet

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/knet/packet"
)

func data(seq uint16, fragment, fragments uint8, payload string) []byte {
	h := packet.DataHeader{Seq: seq, Fragment: fragment, Fragments: fragments}
	p := make([]byte, packet.DataLen, packet.DataLen+len(payload))
	h.Put(p, 2)
	p[12] = fragment
	return append(p, payload...)
}

func ping(link uint8) []byte {
	h := packet.PingHeader{Link: link, Time: 7, Timed: true, Seq: 1}
	p := make([]byte, packet.PingLen)
	h.Put(p, 2)
	return p
}

func with(p []byte, at int, v byte) []byte { p[at] = v; return p }

func deflated(n int) string {
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	_, _ = w.Write(make([]byte, n))
	_ = w.Close()
	return b.String()
}

// TestNamed has packets that have harmed libknet, or that it takes although it should not. Node 2 sends them to node 1. Then
// comes a good message, which must arrive.
func TestNamed(t *testing.T) {
	home := netip.AddrPortFrom(addr(0, 2), 5405)
	big := string(make([]byte, 30000))
	for _, c := range []struct {
		name    string
		from    netip.AddrPort
		packets [][]byte
		want    []int // sizes of messages
		answers int
	}{
		{name: "knet-empty-data", packets: [][]byte{data(1, 0, 1, "")}},
		{name: "knet-short-data", packets: [][]byte{data(1, 0, 1, "")[:13], data(1, 0, 1, "")[:7]}},
		{name: "CVE-2026-15813-count", packets: [][]byte{data(1, 1, 255, "x"), data(2, 255, 255, "x")}},
		{name: "CVE-2026-15813-zero", packets: [][]byte{data(1, 0, 2, "zz"), data(1, 1, 2, "aa"), data(1, 2, 2, "bb")}, want: []int{4}},
		{name: "CVE-2026-15813-beyond", packets: [][]byte{data(1, 1, 2, "aa"), data(1, 3, 2, "bb")}},
		{name: "knet-frag-overlong", packets: [][]byte{data(1, 1, 3, big), data(1, 2, 3, big), data(1, 3, 3, big)}},
		{name: "knet-frag-num-0", packets: [][]byte{data(1, 7, 0, "single?")}, want: []int{7}},
		{name: "CVE-2026-15812-range", packets: [][]byte{ping(9)}},
		{name: "CVE-2026-15812-unconfigured", packets: [][]byte{ping(3)}},
		{name: "CVE-2026-15812-source", from: netip.AddrPortFrom(addr(0, 77), 5405), packets: [][]byte{ping(0)}},
		{name: "ping", packets: [][]byte{ping(0)}, answers: 1},
		{name: "knet-data-foreign-ip", from: netip.AddrPortFrom(addr(0, 77), 5405), packets: [][]byte{data(1, 0, 1, "x")}},
		{name: "knet-data-foreign-port", from: netip.AddrPortFrom(addr(0, 2), 99), packets: [][]byte{data(1, 0, 1, "x")}, want: []int{1}},
		{name: "knet-ping-short", packets: [][]byte{ping(0)[:8]}},
		{name: "knet-pmtud-short", packets: [][]byte{with(ping(0)[:8], 1, byte(packet.Probe))}},
		{name: "pmtud", packets: [][]byte{with(ping(0), 1, byte(packet.Probe))}, answers: 1},
		{name: "pmtud reply that nobody has asked for", packets: [][]byte{with(ping(0)[:9], 1, byte(packet.Reply))}},
		{name: "knet-compress-id", packets: [][]byte{with(data(1, 0, 1, "x"), 8, 99), with(data(2, 0, 1, "garbage"), 8, 1)}},
		{name: "knet-compress-size", packets: [][]byte{
			with(data(1, 0, 1, deflated(65536)), 8, 1), with(data(2, 0, 1, deflated(66000)), 8, 1), with(data(3, 0, 1, deflated(1000000)), 8, 1),
		}, want: []int{65536}},
		{name: "knet-zstd-unconfigured", packets: [][]byte{with(data(1, 0, 1, "\x28\xb5\x2f\xfd\x20\x05\x29\x00\x00hello"), 8, 7)}, want: []int{5}},
		{name: "knet-version-2", packets: [][]byte{with(data(1, 0, 1, "x"), 0, 2)}},
		{name: "own id", packets: [][]byte{with(data(1, 0, 1, "x"), 3, 1), with(ping(0), 3, 1)}},
		{name: "unknown id", packets: [][]byte{with(data(1, 0, 1, "x"), 3, 9), with(ping(0), 3, 9)}},
		{name: "empty datagram", packets: [][]byte{{}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, 2, 1, nil)
			w.RunFor(3 * time.Second)
			n := w.nodes[0]
			answers := 0
			w.pass = func(from, _ netip.AddrPort, frame []byte) bool {
				if t := packet.Type(frame[1]); from.Addr() == addr(0, 1) && (t == packet.Pong || t == packet.Reply) {
					answers++
				}
				return true
			}
			from := c.from
			if !from.IsValid() {
				from = home
			}
			for _, p := range c.packets {
				n.inject(from, p)
			}
			var sizes []int
			for _, m := range n.take() {
				sizes = append(sizes, len(m))
			}
			if !slices.Equal(sizes, c.want) || answers != c.answers {
				t.Errorf("messages of %v bytes and %d answers, want %v and %d", sizes, answers, c.want, c.answers)
			}
			n.inject(home, data(50, 0, 1, "good"))
			n.expect("good")
		})
	}
}

// inject makes a datagram arrive at link 0 of a node, in a turn of its own.
func (n *node) inject(from netip.AddrPort, p []byte) {
	s := n.world.sockets[netip.AddrPortFrom(addr(0, int(n.set.Node)), 5405)]
	s.in = append(s.in, datagram{from, slices.Clone(p)})
	s.ready()
}

// FuzzHostile is a peer that has the key and sends anything. The node stays up, keeps a bounded amount of memory, and another
// peer is heard all the while.
func FuzzHostile(f *testing.F) {
	script := func(packets ...[]byte) (out []byte) {
		for _, p := range packets {
			out = binary.BigEndian.AppendUint16(out, uint16(len(p)))
			out = append(out, p...)
		}
		return out
	}
	f.Add(script(data(1, 1, 3, "aa"), data(1, 3, 3, "b"), ping(0), data(2, 0, 1, "x"), data(1, 2, 3, "cc")))
	f.Add(script(with(data(1, 0, 1, deflated(70000)), 8, 1), with(ping(0), 1, byte(packet.Pong)), with(ping(0), 1, byte(packet.Reply))))
	f.Add(script(with(with(data(1, 0, 1, "x"), 13, packet.RelayData), 10, 3), with(with(data(2, 0, 1, "\x01"), 13, packet.RelayProbe|packet.Forwarded), 10, 3)))
	f.Fuzz(func(t *testing.T, in []byte) {
		w := relayWorld(t, 3, nil)
		n := w.nodes[0]
		for len(in) > 2 {
			size := min(int(binary.BigEndian.Uint16(in)), len(in)-2)
			n.inject(netip.AddrPortFrom(addr(0, 2), 5405), in[2:2+size])
			in = in[2+size:]
		}
		for _, m := range n.take() {
			if len(m) == 0 || len(m) > packet.MaxMessage {
				t.Fatalf("message of %d bytes", len(m))
			}
		}
		w.RunFor(time.Second)
		w.nodes[2].Send(all("other"))
		w.RunFor(time.Millisecond)
		if got := n.take(); !slices.Equal(got, []string{"other"}) {
			t.Fatalf("%d messages of the other peer", len(got))
		}
	})
}
