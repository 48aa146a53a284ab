package pload

import (
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand refuses while a load runs.
func (e *Engine) Hand(s *handover.State, _ []service.Conn) {
	if s.Saving() && e.started {
		s.Later("a pload run is in progress")
	}
}
