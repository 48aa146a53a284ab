package server

import (
	"slices"
	"sync"

	"golang.org/x/sys/unix"
)

// signalRelay passes on the signals that arrive too late for the loop of a daemon that is being replaced.
type signalRelay struct {
	mu        sync.Mutex
	queued    []unix.Signal
	successor int
}

// postSignal runs handler on the loop, or sends the signal to the successor.
func (s *server) postSignal(sig unix.Signal, handler func()) {
	r := &s.relay
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.successor != 0 {
		_ = unix.Kill(r.successor, sig)
		return
	}
	err := s.loop.Post(func() {
		r.mu.Lock()
		r.queued = slices.Delete(r.queued, 0, 1)
		r.mu.Unlock()
		handler()
	})
	if err == nil {
		r.queued = append(r.queued, sig)
	}
}

// forwardTo is called before the loop halts.
func (r *signalRelay) forwardTo(pid int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.successor = pid
	for _, sig := range r.queued {
		_ = unix.Kill(pid, sig)
	}
}
