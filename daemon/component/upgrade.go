package component

import (
	"errors"
	"fmt"
	"os"

	"github.com/corosync-go/corosync/daemon/internal/process/upgrade"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Upgrade replaces, live, each service and quorum provider whose executable or plug-in has changed on disk. A service
// that would lose state or clients, or whose new process fails, keeps its old process.
//
// done is called once, on the loop, after Upgrade has returned. Its error joins one single-line error for each
// service that failed, which begins with the name. Services are replaced concurrently; a new process that hangs delays
// done by a minute.
//
// Call it after a takeover. Release 06049e7 does not, so services follow a downgrade only if the daemon also calls it,
// and waits for done, before it hands over.
func (s *Supervisor) Upgrade(done func(error)) {
	errs := make([]error, len(s.list))
	if s.cfg.DB.Has(ipcmsg.FenceKey) && s.find(ipcmsg.FenceService) == nil { // the previous release may not have had it
		errs = append(errs, fmt.Errorf("%s: configured, but not loaded; run corosync-cfgtool --load %[1]s", ipcmsg.FenceService))
	}
	pending := len(s.list) + 1
	release := func() {
		if pending--; pending == 0 {
			done(errors.Join(errs...))
		}
	}
	for i, c := range s.list {
		s.upgrade(c, func(err error) {
			errs[i] = err
			release()
		})
	}
	s.cfg.Loop.After(0, release)
}

func (s *Supervisor) upgrade(c *component, done func(error)) {
	p := c.current
	if p == nil || p.Killed || c.leaving { // a restart uses the file on disk
		done(nil)
		return
	}
	var changed bool
	var err error
	s.cfg.Offload(func() {
		_, err = os.Stat(p.Program)
		changed = upgrade.Outdated(p.PID, p.Program)
	}, func() {
		switch {
		case c.current != p || s.over:
			done(nil)
		case err != nil:
			done(fmt.Errorf("%s: %w; the old process keeps running", c.Name, err))
		case changed:
			s.beginReplacement(c, p.Program, true, done)
		default:
			done(nil)
		}
	})
}
