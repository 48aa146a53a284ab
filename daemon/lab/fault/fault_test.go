package fault

import (
	"fmt"
	"slices"
	"testing"
)

func TestBlocks(t *testing.T) {
	for _, c := range []struct {
		fault Fault
		want  string // sender and receiver of the blocked paths on link 0
	}{
		{Fault{Kind: Isolate, Node: 1}, "[12 13 21 31]"},
		{Fault{Kind: Isolate, Node: 1, Direction: Outbound}, "[12 13]"},
		{Fault{Kind: Loss, Node: 1, Direction: Inbound, Percent: 100}, "[21 31]"},
		{Fault{Kind: Loss, Node: AllNodes, Percent: 100}, "[12 13 21 23 31 32]"},
		{Fault{Kind: Loss, Node: 1, Percent: 99}, "[]"},
		{Fault{Kind: Loss, Node: 1, Percent: 100, Link: 1}, "[]"},
		{Fault{Kind: Loss, Groups: [][]int{{1}, {3}}, Percent: 100}, "[13 31]"},
		{Fault{Kind: Cut, Node: 1, Peer: 2, Link: AllLinks}, "[12]"},
		{Fault{Kind: Disconnect, Node: 1, Link: 1}, "[]"},
		{Fault{Kind: Partition, Groups: [][]int{{1, 2}, {3}}}, "[13 23 31 32]"},
	} {
		got := slices.DeleteFunc([]int{11, 12, 13, 21, 23, 31, 32}, func(path int) bool { return !c.fault.Blocks(0, path/10, path%10) })
		if fmt.Sprint(got) != c.want {
			t.Errorf("%v blocks %v, want %s", c.fault, got, c.want)
		}
	}
}
