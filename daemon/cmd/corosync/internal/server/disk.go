package server

import (
	"math"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/diagnosis/health"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/driver"
)

// lastWriteTimeout bounds how long one write to a hung disk delays the exit.
const lastWriteTimeout = 5 * time.Second

// lastWrite runs a write of a daemon that exits.
func lastWrite(write func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		write()
	}()
	select {
	case <-done:
	case <-time.After(lastWriteTimeout):
	}
}

// ringStore returns the store of the ring ID, and the function to call at exit.
func (s *server) ringStore(inherited bool) (*driver.ReservingStore, func()) {
	file := driver.NewFileStore(s.cfg.System.StateDir, totem.NodeID(s.cfg.NodeID))
	store := &driver.ReservingStore{Disk: file, Offload: s.offload, Log: s.sys.Logger("TOTEM"), Inherited: inherited}
	return store, func() {
		if s.replacedBy == nil {
			store.Release()
			file.Close()
		}
	}
}

// disks lists what the health check hung-disk watches.
func (s *server) disks(store *driver.ReservingStore) []health.Disk {
	return []health.Disk{
		{Name: "the state directory " + s.cfg.System.StateDir, Write: store.Renew, Busy: store.Writing},
		{Name: "the log", Write: func(done func()) { s.offload(func() { s.sys.Flush(math.MaxInt64) }, done) }},
	}
}
