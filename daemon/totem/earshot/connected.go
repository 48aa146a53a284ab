package earshot

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// Connected reports whether a node and all members of a ring are known to hear each other. Each of them must have listened for
// a window, or it could not have missed anybody.
func (t *Table) Connected(now clock.Instant, id totem.NodeID, ring []totem.NodeID) bool {
	unsure := func(id totem.NodeID) bool {
		if id == t.Self {
			return t.calling == 0 || now.Sub(t.calling) < t.Window
		}
		n := t.find(id)
		return n == nil || !t.fresh(now, n.said) || n.calling < t.Window
	}
	return !unsure(id) && !slices.ContainsFunc(ring, unsure) && !t.Parted(now, id, ring)
}
