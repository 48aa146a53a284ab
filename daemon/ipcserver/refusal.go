package ipcserver

import (
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/process/fdlimit"
)

// refusalInterval is the minimum time between two log messages about the same limit.
const refusalInterval = 10 * time.Second

// atLimit logs the limit for which a client is refused, because the handshake carries only errno. It returns errno.
func (s *Server) atLimit(p pending, errno syscall.Errno, format string, args ...any) syscall.Errno {
	now := s.cfg.Loop.Now()
	if last, ok := s.refusedAt[format]; ok && now.Sub(last) < refusalInterval {
		return errno
	}
	if s.refusedAt == nil {
		s.refusedAt = map[string]clock.Instant{}
	}
	s.refusedAt[format] = now
	creds := p.Credentials()
	s.log.Warningf("refusing a connection of pid %d (user %d): %s", creds.PID, creds.UID, fmt.Sprintf(format, args...))
	return errno
}

// atProcessLimit is atLimit for a client that does not fit.
func (s *Server) atProcessLimit(p pending, needs usage) syscall.Errno {
	limit := s.limitFor(p.Credentials().UID == 0)
	if s.used.mappings+needs.mappings > limit.mappings {
		return s.atLimit(p, unix.EMFILE, "the limit of %d memory mappings for clients is reached; raise vm.max_map_count", limit.mappings)
	}
	return s.atLimit(p, unix.EMFILE, "the limit of %d file descriptors for clients is reached; RLIMIT_NOFILE is %d", limit.descriptors, fdlimit.Total())
}
