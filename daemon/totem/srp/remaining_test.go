package srp

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Row by row what a node of a ring of four hears, and who remains for the next ring. "" is that nothing is told.
func TestRemaining(t *testing.T) {
	mcast := func(from totem.NodeID, ring uint64, encapsulated bool) func(m *Machine) []byte {
		return func(m *Machine) []byte {
			f := wire.Mcast{
				Header: wire.Header{NodeID: from, Encapsulated: encapsulated}, SystemFrom: from, Seq: m.order.startSeq.Next(),
				Ring: totem.RingID{Rep: 2, Seq: m.members.ring.Seq + ring}, Payload: make([]byte, 8),
			}
			return f.Append(nil)
		}
	}
	joinFrom := func(from totem.NodeID, ring uint64, failed ...totem.NodeID) func(m *Machine) []byte {
		return func(m *Machine) []byte {
			f := wire.Join{
				Header: wire.Header{NodeID: from}, SystemFrom: from, RingSeq: m.members.ring.Seq + ring, Proc: []totem.NodeID{1, 2, 3, 4}, Failed: failed,
			}
			return f.Append(nil)
		}
	}
	join := func(from totem.NodeID, failed ...totem.NodeID) func(m *Machine) []byte {
		return joinFrom(from, 0, failed...)
	}
	for _, c := range []struct {
		name  string
		hears []func(*Machine) []byte
		want  []string

		silence bool // some time goes by
	}{
		{"a member on a later ring", []func(*Machine) []byte{mcast(3, 4, false), mcast(4, 4, false)}, []string{"[1 2 4]", "[1 2]"}, false},
		{"the same again", []func(*Machine) []byte{mcast(3, 4, false), mcast(3, 4, false)}, []string{"[1 2 4]"}, false},
		{"who comes from that ring", []func(*Machine) []byte{mcast(3, 4, false), joinFrom(2, 4), joinFrom(4, 0)}, []string{"[1 2 4]", "[1 4]"}, false},
		{"who comes from a ring with that number, which this node has tried as well", []func(*Machine) []byte{mcast(3, 4, false), func(m *Machine) []byte {
			m.forecast.tried = append(m.forecast.tried, totem.RingID{Rep: 1, Seq: m.members.ring.Seq + 4})
			return joinFrom(2, 4)(m)
		}}, []string{"[1 2 4]"}, false},
		{
			"a representative that may be alone on its ring", []func(*Machine) []byte{join(2), join(3), join(4), join(2, 1), mcast(2, 4, false)},
			[]string{"[1 3 4]"}, false,
		},
		{
			"a representative that may be alone on its ring, and silence", []func(*Machine) []byte{join(2), join(2, 1), mcast(2, 4, false)},
			[]string{"[1 3 4]", "[1]"}, true,
		},
		{
			"a ring of others with that number", []func(*Machine) []byte{join(2), join(3), join(4), join(3, 1, 2), mcast(3, 4, false), joinFrom(2, 4)},
			[]string{"[1 2 4]", "[1 2]"}, false,
		},
		{"who is silent then", []func(*Machine) []byte{mcast(3, 4, false)}, []string{"[1 2 4]", "[1 2]"}, true},
		{"who is silent otherwise", []func(*Machine) []byte{join(3)}, nil, true},
		{"a recovery that may fail", []func(*Machine) []byte{mcast(3, 4, true)}, nil, false},
		{"an old ring", []func(*Machine) []byte{mcast(3, ^uint64(3), false)}, nil, false},
		{"a stranger", []func(*Machine) []byte{mcast(9, 4, false)}, nil, false},
		{
			"whom a JOIN named that goes on without this node", []func(*Machine) []byte{join(2), join(3), join(4), join(3, 1), mcast(3, 4, false)},
			[]string{"[1 2 4]", "[1]"}, false,
		},
		{"members that have failed this node", []func(*Machine) []byte{join(2), join(2, 1), join(3, 1)}, []string{"[1 3 4]", "[1 4]"}, false},
		{"members that have failed another", []func(*Machine) []byte{join(2), join(2, 4)}, []string{"[1 2 3]"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := ring(t, 4, nil)
			m := w.node(1).m
			var got []string
			told := func() {
				for _, o := range m.Outputs() {
					if o.Kind == Remaining {
						got = append(got, fmt.Sprint(o.Nodes))
					}
				}
			}
			for _, frame := range c.hears {
				m.Step(w.now, [][]byte{frame(m)})
				told()
			}
			if c.silence {
				// Only node 2 goes on to say something.
				for range 5 {
					m.Advance(w.now.Add(50 * time.Millisecond))
					told()
					w.now = w.now.Add(50 * time.Millisecond)
					m.Step(w.now, [][]byte{join(2)(m)})
					told()
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("told %v, want %v", got, c.want)
			}
		})
	}
}

// A node that was away learns from a commit token that the others have been on another ring. That counts if the next ring does not
// come soon.
func TestRemainingOfACommitToken(t *testing.T) {
	for _, c := range []struct {
		name  string
		rings [4]totem.RingID // the last one of each member, as a difference to that of node 4
		want  string
	}{
		{"others had a ring", [4]totem.RingID{{Rep: 1, Seq: 4}, {Rep: 1, Seq: 4}, {Rep: 1, Seq: 4}}, "[4]"},
		{"two had a ring", [4]totem.RingID{{Rep: 1}, {Rep: 2, Seq: 4}, {Rep: 2, Seq: 4}}, "[1 4]"},
		{"one was restarted", [4]totem.RingID{{Rep: 1}, {Rep: 2, Seq: 1}, {Rep: 1}}, ""},
		{"one has missed this node's ring", [4]totem.RingID{{Rep: 1, Seq: ^uint64(3)}, {Rep: 1}, {Rep: 1}}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := ring(t, 4, nil)
			m := w.node(4).m
			got := ""
			step := func(frame []byte) {
				m.Step(w.now, [][]byte{frame})
				for _, o := range m.Outputs() {
					if o.Kind == Remaining {
						got = fmt.Sprint(o.Nodes)
					}
				}
			}
			old := m.members.ring
			for id := range totem.NodeID(3) {
				j := wire.Join{Header: wire.Header{NodeID: id + 1}, SystemFrom: id + 1, RingSeq: old.Seq, Proc: []totem.NodeID{1, 2, 3, 4}}
				step(j.Append(nil))
			}
			k := wire.CommitToken{
				Header: wire.Header{NodeID: 3, Target: 4}, Ring: totem.RingID{Rep: 1, Seq: old.Seq + 8}, MembIndex: 3,
				Addrs: []totem.NodeID{1, 2, 3, 4}, Members: make([]wire.CommitMember, 4),
			}
			for i, r := range c.rings[:3] {
				k.Members[i].Ring = totem.RingID{Rep: r.Rep, Seq: old.Seq + r.Seq}
			}
			step(k.Append(nil))
			if m.State() != Commit || got != "" {
				t.Fatalf("state %d, told %q at once", m.State(), got)
			}
			for range 10 {
				w.now = w.now.Add(50 * time.Millisecond)
				m.Advance(w.now)
				for _, o := range m.Outputs() {
					if o.Kind == Remaining {
						got = fmt.Sprint(o.Nodes)
					}
				}
			}
			if got != c.want {
				t.Errorf("told %q, want %q", got, c.want)
			}
		})
	}
}

// A member has agreed to a ring, and then hears of one more node. It takes no commit token without that node, so nobody waits for it.
func TestMemberHearsOfAnotherOneAfterItAgreed(t *testing.T) {
	w := ring(t, 3, nil)
	m := w.node(1).m
	old := m.members.ring.Seq
	join := func(from totem.NodeID, all ...totem.NodeID) {
		j := wire.Join{Header: wire.Header{NodeID: from}, SystemFrom: from, RingSeq: old, Proc: all}
		m.Step(w.now, [][]byte{j.Append(nil)})
	}
	m.ForceGather(w.now)
	for _, id := range []totem.NodeID{1, 2, 3, 3} {
		join(id, 1, 2, 3)
	}
	if m.members.state != Commit {
		t.Fatalf("state %v after all have agreed", m.members.state)
	}
	join(3, 1, 2, 3, 9)
	if m.members.state != Gather || !m.members.proc.has(9) {
		t.Errorf("state %v, considered %v", m.members.state, m.members.proc)
	}
}

// A node of another ring has declared a member failed. That is not believed: this node hears the member.
func TestHearsay(t *testing.T) {
	w := ring(t, 3, nil)
	m := w.node(2).m
	j := wire.Join{Header: wire.Header{NodeID: 9}, SystemFrom: 9, RingSeq: m.members.ring.Seq, Proc: []totem.NodeID{1, 2, 3, 9}, Failed: []totem.NodeID{3}}
	m.Step(w.now, [][]byte{j.Append(nil)})
	if m.members.state != Gather || !m.members.proc.has(9) || m.members.failed.has(3) {
		t.Errorf("state %v, considered %v, failed %v", m.members.state, m.members.proc, m.members.failed)
	}
}
