package wire

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

func TestDescribe(t *testing.T) {
	ring := totem.RingID{Rep: 1, Seq: 0x1c}
	from := Header{NodeID: 2}
	token := Token{Header: from, Seq: seq.New(9), TokenSeq: seq.New(5), ARU: seq.New(7), ARUAddr: 3, Ring: ring, Backlog: 4, FCC: 2,
		RTR: []RTR{{ring, seq.New(8)}, {ring, seq.New(9)}}}
	for _, tc := range []struct {
		m    message
		want string
	}{
		{&token, "token 5 of ring 1.1c from node 2: seq 9, aru 7 set by node 3, fcc 2, backlog 4, retransmit requests: 8 9"},
		{&Mcast{Header: from, SystemFrom: 2, Seq: seq.New(16), Ring: ring, Payload: make([]byte, 5)},
			"message 10 of ring 1.1c from node 2, 5 bytes"},
		{&MergeDetect{Header: from, SystemFrom: 2, Ring: ring}, "MERGE_DETECT of ring 1.1c from node 2"},
		{&Join{Header: from, SystemFrom: 2, RingSeq: 28, Proc: []totem.NodeID{1, 2, 3}, Failed: []totem.NodeID{3}},
			"JOIN from node 2: ring seq 1c, proc list 1 2 3, failed list 3"},
		{&Join{SystemFrom: 2, RingSeq: 28, Failed: []totem.NodeID{2}}, "LEAVE from node 2: ring seq 1c, proc list none, failed list 2"},
		{&CommitToken{Header: from, TokenSeq: seq.New(1), Ring: ring, MembIndex: 1, Addrs: []totem.NodeID{1, 2}, Members: make([]CommitMember, 2)},
			"commit token 1 of ring 1.1c from node 2: members 1 2, memb_index 1"},
		{&HoldCancel{Header: from, Ring: ring}, "HOLD_CANCEL of ring 1.1c from node 2"},
	} {
		frame := tc.m.Append(nil)
		if got := Describe(frame); got != tc.want {
			t.Errorf("%q\nwant %q", got, tc.want)
		}
		if got := Describe(tc.m.AppendForeign(nil)); got != tc.want {
			t.Errorf("in the other byte order: %q", got)
		}
		for n := range frame {
			if Describe(frame[:n]) == tc.want {
				t.Errorf("%d bytes of it are as good as all", n)
			}
		}
	}
}
