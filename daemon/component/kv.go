package component

import (
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// followKV starts or stops the key-value service when a reload adds or removes its section. Other services are left to
// corosync-cfgtool --load, which fails if a service is already loaded.
func (s *Supervisor) followKV() error {
	const keyReloading = "config.reload_in_progress"
	var before bool
	_, err := s.cfg.DB.TrackNow(keyReloading, icmap.EventAny, func(icmap.Event, string, icmap.Value, icmap.Value) {
		reloading, err := s.cfg.DB.GetUint8(keyReloading)
		switch configured := s.cfg.DB.Has(ipcmsg.KVKey); {
		case err != nil:
		case reloading == 1:
			before = configured
		case configured != before:
			s.cfg.Loop.After(0, s.reconcileKV)
		}
	})
	return err
}

func (s *Supervisor) reconcileKV() {
	const name, retryInterval = ipcmsg.KVService, 100 * time.Millisecond
	program, err := s.cfg.DB.GetString(ipcmsg.KVKey)
	switch c := s.find(name); {
	case s.draining || s.over:
	case s.busy > 0 || c != nil && c.leaving:
		s.cfg.Loop.After(retryInterval, s.reconcileKV)
	case err != nil:
		delete(s.unstarted, name)
		_ = s.unload(name) // fails if it is not loaded
	case c == nil:
		s.startConfigured(name, program, func(err error) { s.cfg.Log.Warningf("service %s: cannot start: %v", name, err) })
	}
}
