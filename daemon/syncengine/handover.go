package syncengine

import "github.com/corosync-go/corosync/lcr/handover"

// Hand saves what is remembered between two synchronisations, or restores it.
func (r *Runner) Hand(s *handover.State) {
	if s.Saving() && r.Running() {
		s.Later("service synchronization is in progress")
		return
	}
	s.Value("machine", r.m)
}
