package incident

import "github.com/corosync-go/corosync/daemon/totem"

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
			facts = append(facts, fact{Kind: factQuarantined, Node: d.Node})
		}
	}
	return facts
}
