package openais

import (
	"github.com/corosync-go/corosync/lcr/internal/saf/lck"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func (s *locks) needsNoQuorum(r message) bool {
	return r.id() == lckLimit && r.u64(16) == lckLimitLease
}

// withToken appends the token to a grant if the request has asked for it.
func withToken(request message, grant response, token uint64) response {
	if request.u32(lckWithToken) == 0 {
		return grant
	}
	return response(ne.AppendUint64(grant, token)).u32(0, uint32(len(grant)+8))
}

// grant records the grant in the change being applied, and reports whether the client may be notified. Without a lease the
// other nodes may have released the lock already, so the notification is deferred.
func (s *locks) grant(l *lckLocked) bool {
	l.token = s.host.server.Token()
	if s.leased() {
		return true
	}
	l.deferred, s.deferred[l] = true, true
	return false
}

// undefer removes a lock from the deferred grants, and reports whether it was one.
func (s *locks) undefer(l *lckLocked) bool {
	if !l.deferred {
		return false
	}
	l.deferred = false
	delete(s.deferred, l)
	return true
}

// deliver notifies a client of a deferred grant.
func (s *locks) deliver(l *lckLocked) {
	if s.undefer(l) && l.decided != nil {
		l.decided(lck.Event{Error: cserr.OK, Status: lck.Granted})
	}
}

func (s *locks) renewed() {
	if !s.leased() {
		return
	}
	for l := range s.deferred {
		s.deliver(l)
	}
}

// revoked disconnects the holders. That is the only notification that the libraries of openais understand.
func (s *locks) revoked() {
	for _, c := range s.host.clients {
		if s.holds(c) {
			c.revoked = true
			s.host.out.Drop(c.id)
		}
	}
}

// holds reports whether a client has been notified of a grant that it has not released.
func (s *locks) holds(c *client) bool {
	for _, l := range s.of(c).ids {
		if l.request == nil {
			return true
		}
	}
	return false
}
