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
