package transaction

import (
	"fmt"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
)

func (s *Sync) checkRetirement(t *transaction) (r report) {
	if t.Node != uint32(s.self) {
		return r
	}
	if err := s.env.CanStop(); err != nil {
		r.Errors = []string{err.Error()}
	}
	votes, n := s.env.Votes(nil), assess.Find(s.env.Config(), t.Node)
	if votes != nil && n != nil && n.Votes > 0 && votes.Present < votes.Quorum+n.Votes {
		r.Check.Plan.Risks = []api.Finding{{
			Kind: api.RiskQuorum, Text: fmt.Sprintf("without this node, the members lack the quorum of %d votes", votes.Quorum),
		}}
	}
	return r
}

func (s *Sync) retire(t *transaction) {
	if t.Node != uint32(s.self) {
		s.report(t, report{})
		return
	}
	s.write(t.store.Retire, func(err error) {
		if err != nil {
			s.abort(t, api.Refused, err.Error())
			return
		}
		s.env.Log.Noticef("This node is being removed from the cluster, as requested on %s", s.name(t.coordinator))
		s.retired, s.record.Switch = true, nil
		s.report(t, report{})
		s.stopIfRetired()
	})
}

// stopIfRetired waits for the end of the transaction, which the node's departure would interrupt.
func (s *Sync) stopIfRetired() {
	if s.retired && s.txn == nil {
		s.env.Turns.Next(s.env.Stop)
	}
}
