package votequorum

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestMajorityAndYields(t *testing.T) {
	for name, row := range map[string]struct {
		votes            []uint32 // the last node is left out
		device           uint32
		twoNode          bool
		majority, yields bool
	}{
		"two of three":         {votes: []uint32{1, 1, 1}, majority: true, yields: true},
		"heavy node":           {votes: []uint32{1, 1, 2}, yields: true},
		"two_node":             {votes: []uint32{1, 1}, twoNode: true},
		"two and a device":     {votes: []uint32{1, 1}, device: 1},
		"last man with device": {votes: []uint32{1, 1, 1}, device: 2, majority: true},
	} {
		e := &Engine{twoNode: row.twoNode, qdevice: &node{votes: row.device}}
		expected := row.device
		var ids []totem.NodeID
		for i, votes := range row.votes {
			ids, expected = append(ids, totem.NodeID(i+1)), expected+votes
			e.nodes = append(e.nodes, &node{id: ids[i], votes: votes, state: stateMember})
		}
		e.us = e.nodes[0]
		e.us.expected = expected
		e.us.set(ipcmsg.VotequorumNodeQdeviceCastVote, row.device > 0)
		if e.quorum = majority(expected); row.twoNode {
			e.quorum = 1
		}
		if got := e.Majority(ids[:len(ids)-1]); got != row.majority || e.Yields() != row.yields {
			t.Errorf("%s: majority %t, yields %t", name, got, e.Yields())
		}
	}
}

func TestOneOfTwoMayWin(t *testing.T) {
	for name, row := range map[string]struct{ voting, twoNode, want bool }{
		"the device votes":   {voting: true, want: true},
		"its server is down": {},
		"both keep quorum":   {twoNode: true},
	} {
		us := &node{id: 1, votes: 1, expected: 3, state: stateMember}
		us.set(ipcmsg.VotequorumNodeQdeviceCastVote, row.voting)
		e := &Engine{us: us, nodes: []*node{us}, qdevice: &node{votes: 1}, quorum: 2, twoNode: row.twoNode}
		if got := e.MayWin([]totem.NodeID{1}); got != row.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
