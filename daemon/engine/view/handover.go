package view

import (
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand passes the rings on. A client whose answers are lost asks again.
func (e *Engine) Hand(s *handover.State, conns []service.Conn) {
	s.Value("changes", &e.changes)
	if !s.Saving() {
		for _, c := range conns {
			e.conns[c.ID()] = c
		}
	}
}
