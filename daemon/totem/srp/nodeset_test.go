package srp

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

// Sorted and equal lists take shortcuts, so this tries all lists of up to three IDs, with zeros and duplicates.
func TestNodeSetInAnyOrder(t *testing.T) {
	lists := [][]totem.NodeID{nil}
	for i := 0; len(lists[i]) < 3; i++ {
		for id := range totem.NodeID(4) {
			lists = append(lists, append(slices.Clone(lists[i]), id))
		}
	}
	for _, list := range lists {
		want := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(list))), func(id totem.NodeID) bool { return id == 0 })
		var s nodeSet
		if s.set(list); !s.equal(want) {
			t.Fatalf("the set of %v is %v", list, s)
		}
		for _, other := range lists {
			if lacks := slices.ContainsFunc(other, func(id totem.NodeID) bool { return !slices.Contains(want, id) }); s.hasAll(other) == lacks {
				t.Errorf("%v has all of %v: %t", s, other, lacks)
			}
		}
	}
}
