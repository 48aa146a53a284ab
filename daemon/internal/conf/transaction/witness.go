package transaction

import (
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/totem"
)

// runWitnessTask does the work of api.OpWitness in the round of checks. The request changes no revision, so it ends there.
func (s *Sync) runWitnessTask(t *transaction) {
	s.write(t.store.Obstacle, func(err error) {
		switch {
		case err != nil:
			s.report(t, report{Errors: []string{err.Error()}})
		case s.txn == t:
			s.env.Witness(*t.Witness, func(result api.WitnessReport) {
				var r report
				if result.Error != "" {
					r.Errors = []string{result.Error}
				}
				s.report(t, r)
			})
		}
	})
}

func (s *Sync) witnessVerdict(t *transaction, checks reports) api.Response {
	errs := s.errorsOf(t, checks)
	for i := range errs {
		if errs[i].Nodes == nil { // the administrator may be reading this on the witness
			errs[i].Nodes = []string{"all nodes"}
		}
	}
	if len(errs) > 0 {
		return api.Response{Outcome: api.Refused, Errors: errs}
	}
	return api.Response{Outcome: api.Done}
}

// QuorumChanged must be called for each decision on quorum.
func (s *Sync) QuorumChanged() {
	s.standing.unbroken = s.env.Quorate() && (s.standing.unbroken || haveMost(s.env.Members(), votesOf(s.env.Config())))
}

// mayMissChanges reports that the absent nodes may have committed a revision, with the vote of a quorum device. The device
// remembers none. But of two halves, only one can have kept quorum since they were part of a majority.
func (s *Sync) mayMissChanges() bool {
	c := s.env.Config()
	if c.Quorum.Device == "" || !s.env.Quorate() || haveMost(s.env.Members(), votesOf(c)) {
		return false
	}
	var absent []totem.NodeID
	for id := range votesOf(c) {
		if !s.isMember(totem.NodeID(id)) {
			absent = append(absent, totem.NodeID(id))
		}
	}
	return !s.standing.unbroken || haveMost(absent, votesOf(c))
}
