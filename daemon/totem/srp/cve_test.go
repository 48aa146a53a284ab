package srp

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// formedRing is a ring of two, at rest.
func formedRing(t *testing.T) *world {
	w := newWorld(t, 1, 2)
	for _, n := range w.nodes {
		n.boot()
	}
	w.runUntilFormed(10 * time.Second)
	return w
}

// CVE-2026-35092, second half: join messages of the largest size, each with other nodes, were merged into lists of 384 entries
// without a look at how many are in them.
func TestCVE_2026_35092_ManyLargeLists(t *testing.T) {
	w := formedRing(t)
	n := w.node(1)
	for i := range 40 {
		j := wire.Join{Header: wire.Header{NodeID: 2}, SystemFrom: 2, RingSeq: n.m.members.ring.Seq}
		for k := range totem.MaxNodes {
			j.Proc = append(j.Proc, totem.NodeID(1000*i+k+3))
			j.Failed = append(j.Failed, totem.NodeID(1000*i+k+50000))
		}
		n.m.Step(w.now, [][]byte{j.Append(nil)})
		n.execute()
		if len(n.m.members.proc) > totem.MaxNodes || len(n.m.members.failed) > totem.MaxNodes || len(n.m.members.consensus) > totem.MaxNodes {
			t.Fatalf("%d, %d, %d nodes after %d messages", len(n.m.members.proc), len(n.m.members.failed), len(n.m.members.consensus), i+1)
		}
	}
	w.runUntilFormed(60 * time.Second)
}

// TestStrangers: messages that are numbered in this ring, but do not come from a member of it, or name another sender than
// originator, are not taken. Above, something is kept of each sender.
func TestStrangers(t *testing.T) {
	w := formedRing(t)
	n := w.node(1)
	var from []totem.NodeID
	w.onEvent = func(at *node, e event) {
		if at == n && e.config == nil {
			from = append(from, e.from)
		}
	}
	say := func(header, system totem.NodeID) {
		m := wire.Mcast{Header: wire.Header{NodeID: header}, SystemFrom: system, Seq: n.m.order.high.Next(), Ring: n.m.members.ring, Payload: make([]byte, 8)}
		n.m.Step(w.now, [][]byte{m.Append(nil)})
		n.execute()
	}
	dropped := n.m.stats.RxMsgDropped
	for id := totem.NodeID(3); id < 1000; id++ {
		say(id, id)
		say(id, 2)
		say(2, id)
	}
	if len(from) > 0 || n.m.stats.RxMsgDropped == dropped {
		t.Errorf("delivered from %v, %d dropped", from, n.m.stats.RxMsgDropped-dropped)
	}
	say(2, 2)
	if len(from) != 1 || from[0] != 2 {
		t.Errorf("delivered from %v, not from the member", from)
	}
}

// TestCVE_FramesOfAllLeaveTheRingAlone sends the frames of all published causes to a member of a ring at rest. Each is dropped
// and counted. The log gets one line a second, and neither ring nor timers notice.
func TestCVE_FramesOfAllLeaveTheRingAlone(t *testing.T) {
	w := formedRing(t)
	n := w.node(1)
	patch := func(b []byte, at map[int]uint32) []byte {
		for off, v := range at {
			binary.NativeEndian.PutUint32(b[off:], v)
		}
		return b
	}
	token := func(entries uint32, size int) []byte {
		k := wire.Token{Header: wire.Header{NodeID: 2}, Ring: n.m.members.ring, TokenSeq: n.m.order.tokenSeq.Add(1), RTR: make([]wire.RTR, wire.MaxRTR)}
		b := k.Append(nil)
		return patch(append(b, make([]byte, max(0, size-len(b)))...), map[int]uint32{53: entries})
	}
	commit := func(members int, entries uint32) []byte {
		c := wire.CommitToken{Header: wire.Header{NodeID: 2}, Ring: n.m.members.ring, TokenSeq: n.m.order.tokenSeq.Add(1),
			Addrs: make([]totem.NodeID, members), Members: make([]wire.CommitMember, members)}
		return patch(c.Append(nil), map[int]uint32{37: entries})
	}
	join := func(proc, failed uint32) []byte {
		j := wire.Join{Header: wire.Header{NodeID: 2}, SystemFrom: 2, RingSeq: n.m.members.ring.Seq, Proc: []totem.NodeID{1, 2}}
		return patch(j.Append(nil), map[int]uint32{17: proc, 21: failed})
	}
	lines := 0
	w.logf = func(format string, args ...any) {
		if strings.Contains(fmt.Sprintf(format, args...), "is invalid") {
			lines++
		}
	}
	ring, deadline := n.m.members.ring, n.m.NextDeadline()
	for _, f := range []struct {
		name  string
		frame []byte
	}{
		{"CVE-2025-30472, 31 requests", token(31, 0)}, {"CVE-2025-30472, 1000 requests", token(1000, 65000)},
		{"CVE-2025-30472, -1 requests", token(1<<32-1, 0)}, {"CVE-2025-30472, 1501 bytes", token(0, 1501)},
		{"CVE-2026-35091", commit(2, 2)[:40]},
		{"CVE-2026-35092, sum of 0", join(1<<31, 1<<31)}, {"CVE-2026-35092, 385 nodes", join(385, 0)},
		{"CVE-2026-35092, beyond the frame", join(3, 1)},
		{"CVE-2026-81666, 12 bytes", commit(2, 613566757)}, {"CVE-2026-81666, -1", commit(2, 1<<32-1)},
		{"CVE-2026-133475", commit(1500, 1500)},
	} {
		bad := n.m.stats.RxMalformed
		for range 100 {
			n.m.Step(w.now, [][]byte{f.frame})
		}
		if got := n.m.stats.RxMalformed - bad; got != 100 {
			t.Errorf("%s: %d of 100 counted as malformed", f.name, got)
		}
		if out := n.m.Outputs(); len(out) > 0 || n.m.NextDeadline() != deadline || n.m.State() != Operational {
			t.Errorf("%s: %d outputs, state %v, deadline moved by %v", f.name, len(out), n.m.State(), n.m.NextDeadline().Sub(deadline))
		}
	}
	if lines != 1 {
		t.Errorf("%d lines in the log within one instant", lines)
	}
	w.runFor(5 * time.Second)
	if n.m.members.ring != ring {
		t.Errorf("ring %v, was %v", n.m.members.ring, ring)
	}
}
