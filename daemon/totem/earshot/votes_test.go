package earshot

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

func TestCliqueFollowsChangedVotes(t *testing.T) {
	var q question
	for _, c := range []struct {
		second uint32
		want   []totem.NodeID
	}{{1, []totem.NodeID{1, 3}}, {3, []totem.NodeID{2, 3}}, {2, []totem.NodeID{2, 3}}, {0, []totem.NodeID{1, 3}}} {
		q.nodes[1], q.reps[1], q.pairs[1] = []totem.NodeID{1, 2, 3}, make([]totem.NodeID, 3), [][2]totem.NodeID{{1, 2}}
		if got := q.answer(3, map[totem.NodeID]uint32{1: 1, 2: c.second, 3: 1}).With; !slices.Equal(got, c.want) {
			t.Errorf("with %d votes on node 2, the clique is %v, want %v", c.second, got, c.want)
		}
	}
}
