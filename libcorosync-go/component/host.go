package component

import (
	"context"
	"errors"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/internal/census"
	"github.com/corosync-go/corosync/libcorosync-go/internal/lease"
)

// This file has the part of member.Host that is about time and other processes.

// LeaseGrace is the time between the end of a node's lease and the release of what its clients owned.
const LeaseGrace = member.LeaseGrace

// surveyTimeout bounds one query of the other daemons.
const surveyTimeout = 5 * time.Second

// Lease returns for how long the clients of this member may rely on what they own. limited is false if there are no
// leases, because the server has none or a member speaks only protocol 1. It is called as the methods of a [Local] are.
func (s *Server) Lease() (remaining time.Duration, limited bool) {
	if s.core == nil {
		return 0, false
	}
	return s.core.Lease()
}

// input gives the core an input from another goroutine.
func (s *Server) input(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopped {
		f()
		s.settle()
	}
}

func (h host) Now() time.Duration { return lease.Now() }

func (h host) Wall() time.Time { return time.Now() }

func (h host) Schedule(at time.Duration) { h.timer.Reset(at - lease.Now()) }

func (h host) Connected(client uint64) bool {
	return h.locals[client] != nil || h.sessions[client] != nil
}

func (h host) Survey(ring uint64) {
	nodes := h.core.LiveCluster().Nodes
	go func() {
		ctx, cancel := context.WithTimeout(h.daemon.Select(context.Background()), surveyTimeout)
		defer cancel()
		vacant, err := census.Vacant(ctx, h.Name) // after another error, the core asks again
		if errors.Is(err, errors.ErrUnsupported) {
			vacant = nodes
		}
		h.input(func() { h.core.Surveyed(ring, vacant) })
	}()
}

func (h host) Changed() { callOptional(h.Server.Changed) }

func (h host) Renewed() { callOptional(h.Server.Renewed) }

func (h host) Revoked() { callOptional(h.Server.Revoked) }

func (h host) Warningf(format string, args ...any) { h.notices.Warningf(format, args...) }

func (h host) Noticef(format string, args ...any) { h.notices.Noticef(format, args...) }

func callOptional(f func()) {
	if f != nil {
		f()
	}
}
