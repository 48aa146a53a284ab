package component

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

const (
	tickInterval, leaseTickInterval = time.Second, 100 * time.Millisecond
	// watchdogTimeout is how long a method of the service may take before the supervisor restarts the process. A commit
	// may take diskTimeout before that time begins.
	watchdogTimeout = 15 * time.Second
	diskTimeout     = 5 * time.Second

	// handOverTimeout bounds an orderly stop. Within it, a round may take roundTimeout, and a node whose service has not
	// started yet is awaited for startTimeout.
	handOverTimeout = time.Minute
	roundTimeout    = 20 * time.Second
	startTimeout    = 3 * time.Second
	// leaveTimeout bounds the stop of a service whose state need not be handed over.
	leaveTimeout = time.Second
)

// monitor does the periodic work until ctx ends. It needs the mutex, so a hung service stops feeding the watchdog.
func (s *Server) monitor(ctx context.Context) {
	interval := tickInterval
	if s.Leases {
		interval = leaseTickInterval
	}
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	var reported time.Time
	for {
		s.Do(func() {
			if s.Leases {
				s.lease.tick()
			}
			if time.Since(reported) > tickInterval-leaseTickInterval {
				reported = time.Now()
				s.reportHealth()
			}
		})
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// reportHealth feeds the watchdog, and logs a wait that has lasted since the previous call.
func (s *Server) reportHealth() {
	if s.storage.Log == nil || s.storage.Busy() < diskTimeout {
		s.notices.Watchdog(watchdogTimeout)
	}
	problem, advice := s.gate.reason, "See corosync-fence status"
	var waiting waitingError
	if errors.As(s.refusal(), &waiting) {
		problem, advice = "waiting "+string(waiting), "If that state is permanently lost, run: corosync-cfgtool --force-primary "+s.Name
	}
	lasting := problem == "" || problem == s.suspected
	if s.suspected = problem; !lasting || problem == s.problem {
		return
	}
	s.problem = problem
	s.notices.Status(problem)
	if problem != "" {
		s.notices.Warningf("%s. %s", problem, advice)
	} else if s.Current() {
		s.notices.Noticef("no longer waiting; serving requests")
	}
}

// handOver returns when this member may exit: another one has the state, nobody can take it, or time is up.
func (s *Server) handOver(life context.Context) {
	const poll, extension = 5 * time.Millisecond, 5 * time.Second
	limit := handOverTimeout
	if s.Ephemeral || s.Leases {
		limit = leaveTimeout
	}
	s.Do(s.retire)
	begin := time.Now()
	decided, extended, announced := begin, begin, false
	for done := false; !done && life.Err() == nil; {
		time.Sleep(poll)
		s.Do(func() {
			departure := s.machine.Departure()
			if departure != replica.Undecided {
				decided = time.Now()
			}
			alone := departure == replica.LastCopy || s.blocked() != nil
			starting := time.Since(begin) < startTimeout && len(s.machine.Expected()) > 0 && (s.free || s.quorate)
			if departure == replica.Dispensable || alone && !starting {
				done = true
				return
			}
			if done = time.Since(begin) > limit || time.Since(decided) > roundTimeout; done && limit == handOverTimeout {
				s.notices.Warningf("stopping after %.0f s, although no other node is known to have the state", time.Since(begin).Seconds())
			}
			if departure == replica.Transferring && !announced && limit == handOverTimeout {
				announced = true
				s.notices.Noticef("handing over the last copy of the state, for at most %v", limit)
			}
		})
		if time.Since(extended) > time.Second {
			extended = time.Now()
			s.notices.Extend(extension)
		}
	}
}

// retire ends the lease, and tells the others that this member is about to exit.
func (s *Server) retire() {
	if s.retiring = true; s.Leases {
		s.lease.revoke()
		s.machine.Renew()
	}
	s.machine.Retire()
}

// health returns the lines of the status that describe the replication.
func (s *Server) health() string {
	text := fmt.Sprintf("protocol %d\n", s.machine.Protocol()) + s.storage.describe()
	if errors.Is(s.refusal(), ErrWaiting) {
		text += "waiting " + join(s.machine.Missing(), " ") + "\n"
	}
	if s.diverged != "" {
		text += "diverged " + s.diverged + "\n"
	}
	return text
}
