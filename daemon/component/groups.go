package component

import (
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// AuthorizeMember decides whether a process may join the process group of a service. A member that does not speak the
// service's protocol would block it on all nodes. contested says that another user already runs it on this node.
func (s *Supervisor) AuthorizeMember(name string, uid, pid int, contested bool) cserr.Error {
	owner, err := s.cfg.DB.GetUint32("service." + name + ".uid")
	assigned, loaded := err == nil, s.find(name)
	switch {
	case uid == 0, uid == os.Geteuid(), assigned && uint32(uid) == owner, loaded != nil && loaded.includes(pid):
		return cserr.OK
	case loaded != nil && s.busy > 0:
		return cserr.TryAgain // it may be the process that is being started
	case contested, assigned, loaded != nil, isBundled(name), s.cfg.DB.Has("service." + name + ".program"):
		return cserr.Access
	}
	return cserr.OK // any authorized user may start a service of its own
}

func isBundled(name string) bool {
	return strings.HasPrefix(name, "corosync_") || strings.HasPrefix(name, "openais_")
}

// includes reports whether a process belongs to the service, which may have forked and dropped its privileges. Each
// version runs in a session of its own, and no other process can enter that.
func (c *component) includes(pid int) bool {
	session, err := unix.Getsid(pid)
	return err == nil && (c.current != nil && c.current.PID == session || c.next != nil && c.next.PID == session)
}
