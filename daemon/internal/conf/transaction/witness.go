package transaction

import "github.com/corosync-go/corosync/daemon/internal/conf/api"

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
