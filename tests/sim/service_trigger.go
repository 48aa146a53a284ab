package sim

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// trigger defers a fault until the node's service has seen its next view, and then received Fault.Count messages. So it hits
// a round or a transfer, which a random time rarely does.
type trigger struct {
	fault Fault
	armed bool
}

// withTrigger extends the drawing of a fault's details.
func withTrigger(details func(*draw, *Fault)) func(*draw, *Fault) {
	return func(d *draw, f *Fault) {
		if details != nil {
			details(d, f)
		}
		if d.Float64() < d.p.Service.Triggered {
			f.Count = 1 + d.IntN(5*d.p.Nodes)
		}
	}
}

// advanceTriggers takes an event of the group.
func (n *serviceNode) advanceTriggers(event int32) {
	n.triggers = slices.DeleteFunc(n.triggers, func(t *trigger) bool {
		if t.armed = t.armed || event == ipcmsg.CPGEventConfchg; t.armed && event == ipcmsg.CPGEventDeliver {
			t.fault.Count--
		}
		if t.fault.Count > 0 {
			return false
		}
		n.s.reach(n.host, "fault in a round")
		n.s.faults[t.fault.Kind]-- // it was counted when it was deferred
		n.s.world.Do(0, func() { n.s.inject(&t.fault) })
		return true
	})
}
