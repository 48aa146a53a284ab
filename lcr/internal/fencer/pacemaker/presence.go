package pacemaker

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Presence lists the nodes that run Pacemaker, or did when they left.
type Presence []uint32

// Update takes the nodes of [ipcmsg.PacemakerFencerGroup], and a ring that was read after them.
func (p Presence) Update(group []uint32, ring ipcmsg.Absences) Presence {
	next := slices.Clone(group)
	for _, a := range ring.Absent {
		if !a.Clean && slices.Contains(p, a.ID) {
			next = append(next, a.ID)
		}
	}
	return next
}
