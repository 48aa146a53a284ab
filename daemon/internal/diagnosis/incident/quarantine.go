package incident

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

// quarantined returns a fact for each node that a quarantine has separated from the others.
func (r *Recorder) quarantined(rec *record) (facts []fact) {
	if r.env.Detection == nil {
		return nil
	}
	state := r.env.Detection()
	if state.Isolated {
		return []fact{{Kind: factQuarantined, Node: r.env.Self}}
	}
	for _, d := range rec.Left {
		if _, ok := state.Quarantined[totem.NodeID(d.Node)]; ok {
			facts = append(facts, fact{Kind: factQuarantined, Node: d.Node, Text: state.Evidence[totem.NodeID(d.Node)]})
		}
	}
	return facts
}

// includeStall extends the outage to the stall that has ended in a quarantine. Tokens may have passed until its end.
func (rec *record) includeStall(stall time.Duration) {
	if earlier := stall.Milliseconds() - rec.Outage; earlier > 0 {
		rec.Time, rec.Outage = rec.Time.Add(-time.Duration(earlier)*time.Millisecond), rec.Outage+earlier
	}
}

// notQuarantined returns the former members that the failure detector has not blamed.
func (d *diagnosis) notQuarantined() []uint32 {
	return slices.DeleteFunc(slices.Clone(d.Basis.Before), func(id uint32) bool {
		return len(d.match(factQuarantined, func(f *fact) bool { return f.Node == id })) > 0
	})
}
