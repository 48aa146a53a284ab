package knet

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/lcr/handover"
)

func frameTo(node byte, size int) string {
	return string([]byte{0x54, 0x54, 1, 0, 0, node}) + strings.Repeat("x", size-6)
}

func (n *node) sendFrames(frames ...string) {
	for len(frames) > 0 {
		n.Tunnel().Send(func() (frame []byte) {
			if len(frames) > 0 {
				frame, frames = []byte(frames[0]), frames[1:]
			}
			return frame
		})
	}
}

func TestTunnel(t *testing.T) {
	compressed := func(s *Settings) { s.Compression = Compression{Model: "zlib", Level: 1} }
	for _, change := range []func(*Settings){encrypted, compressed} {
		for _, cut := range [][][2]byte{nil, {{1, 2}}} {
			w := relayWorld(t, 3, change)
			w.cut(cut...)
			w.RunFor(5 * time.Second)
			got := make([][]string, len(w.nodes))
			for i, n := range w.nodes {
				n.Tunnel().Deliver = func(frame []byte) bool { got[i] = append(got[i], string(frame)); return true }
			}
			broadcast, long := strings.Repeat("\xff", 60), frameTo(2, packet.MaxMessage)
			for _, frame := range []string{long, broadcast, frameTo(3, 14), frameTo(0, 60), frameTo(9, 60), frameTo(2, 13), long + "x"} {
				w.nodes[0].sendFrames(frame)
				w.RunFor(time.Second)
			}
			if lost := w.nodes[0].Tunnel().Stats.TxUnreachable; lost != 4 {
				t.Errorf("cut %v: %d frames had no destination", cut, lost)
			}
			for i, want := range [][]string{nil, {long, broadcast}, {broadcast, frameTo(3, 14)}} {
				if w.nodes[i].expect(); !slices.Equal(got[i], want) {
					t.Errorf("cut %v: node %d has received %.20q", cut, i+1, got[i])
				}
			}
		}
	}
}

func TestTunnelQueueIsHandedOver(t *testing.T) {
	old, w := relayWorld(t, 2, nil).nodes[0], relayWorld(t, 2, nil)
	old.sendFrames(slices.Repeat([]string{frameTo(2, 1024)}, 100)...)
	saved := handover.Save()
	old.tunnel.handQueue(saved, old.byID[2])
	state, err := handover.Open(saved.Bytes(), nil)
	if err != nil {
		t.Fatal(err)
	}
	next := w.nodes[0]
	next.tunnel.handQueue(state, next.byID[2])
	if w.RunFor(2 * time.Second); next.tunnel.Stats.TxBytes != handedBytes {
		t.Errorf("%+v: %v", next.tunnel.Stats, state.Err())
	}
}

func TestOtherChannelsDoNotReachTheHandler(t *testing.T) {
	w := relayWorld(t, 2, nil)
	for channel := uint8(1); channel < packet.RelayData; channel++ {
		w.nodes[0].Send([]Message{{Data: []byte(frameTo(2, 60)), channel: channel}})
		w.RunFor(100 * time.Millisecond)
	}
	if w.nodes[1].expect(); w.nodes[1].Tunnel().Stats.RxDropped != packet.RelayData-1 {
		t.Errorf("%+v", w.nodes[1].Tunnel().Stats)
	}
}

// A neighbour that does not keep up gets one window, and delays neither messages nor the frames for others.
func TestTunnelToStalledNeighbour(t *testing.T) {
	w := relayWorld(t, 3, nil)
	a, stats := w.nodes[0], &w.nodes[0].Tunnel().Stats
	w.pass = func(from, _ netip.AddrPort, p []byte) bool {
		return from.Addr() != addr(0, 2) || packet.Type(p[1]) != packet.Reply
	}
	a.sendFrames(slices.Repeat([]string{frameTo(2, 1500)}, 1000)...)
	a.sendFrames(frameTo(3, 60))
	a.Send(all("message"))
	w.RunFor(2 * time.Second)
	if w.nodes[1].expect("message"); stats.TxFrames != 3 || stats.TxOverload < 1000-queueFrames {
		t.Errorf("stalled: %+v", stats)
	}
	w.pass = nil
	if w.RunFor(5 * time.Second); stats.TxFrames+stats.TxOverload != 1001 {
		t.Errorf("resumed: %+v", stats)
	}
}
