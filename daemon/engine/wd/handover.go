package wd

import (
	"errors"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand passes the open device on: only one process can have it, and closing it would disarm the watchdog or restart the machine.
func (e *Engine) Hand(s *handover.State, _ []service.Conn) {
	fd := -1
	if s.Saving() && e.device != nil {
		d, ok := e.device.(interface{ File() int })
		if !ok {
			s.Fail(errors.New("the watchdog device cannot be transferred to the new daemon"))
			return
		}
		fd = d.File()
	}
	s.File("device", &fd)
	s.Value("healthy", &e.healthy)
	if s.Saving() || fd < 0 {
		return
	}
	p, ok := e.platform.(interface{ Adopt(fd int) Device })
	if !ok {
		s.Fail(errors.New("the new daemon cannot adopt the watchdog device"))
		return
	}
	e.device = p.Adopt(fd)
	e.rearm()
	e.api.Log().Infof("The watchdog is now being tickled by this process.")
}
