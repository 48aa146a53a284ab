package server

import (
	"os"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/process/upgrade"
)

const (
	// keyPending lists what runs a replaced executable: "corosync" and the names of services.
	keyPending      = "runtime.replace.pending"
	pendingInterval = 10 * time.Second
)

// watchExecutables keeps keyPending up to date.
func (s *server) watchExecutables() {
	_, _ = s.db.Track(component.KeyResult, icmap.EventAny, func(icmap.Event, string, icmap.Value, icmap.Value) {
		s.updatePending(func() {})
	})
	var schedule func()
	schedule = func() { s.loop.After(pendingInterval, func() { s.updatePending(schedule) }) }
	schedule()
}

// updatePending compares the executables off the loop, publishes the result and calls done.
func (s *server) updatePending(done func()) {
	type process struct {
		name, path string
		pid        int
	}
	const prefix = "runtime.components."
	processes := []process{{"corosync", installed, os.Getpid()}}
	for key, value := range s.db.All(prefix) {
		if service, ok := strings.CutSuffix(key, ".program"); ok {
			path, _ := value.Str()
			pid, _ := s.db.GetUint32(service + ".pid")
			processes = append(processes, process{strings.TrimPrefix(service, prefix), path, int(pid)})
		}
	}
	s.pendingChecks++
	check := s.pendingChecks
	var names []string
	s.offload(func() {
		for _, p := range processes {
			if upgrade.Outdated(p.pid, p.path) {
				names = append(names, p.name)
			}
		}
	}, func() {
		if s.next == nil && check > s.pendingPublished { // see withdrawKeys
			s.pendingPublished = check
			_ = s.db.SetString(keyPending, strings.Join(names, " "))
		}
		done()
	})
}
