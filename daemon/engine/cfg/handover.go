package cfg

import (
	"fmt"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand saves who follows a shutdown, or restores it.
func (e *Engine) Hand(s *handover.State, conns []service.Conn) {
	if s.Saving() && e.shutdown.requester != nil {
		s.Later("a shutdown is being negotiated")
	}
	var order []uint64
	for _, t := range e.trackers {
		order = append(order, t.conn.ID())
	}
	s.Value("trackers", &order)
	for _, c := range conns {
		if !s.Saving() {
			_ = e.LibInit(c) // which cannot fail
		}
		s.Value(fmt.Sprint(c.ID()), of(c))
	}
	if s.Saving() {
		return
	}
	for _, id := range order {
		if cl := e.clients[id]; cl != nil {
			e.trackers = append(e.trackers, cl)
		}
	}
}
