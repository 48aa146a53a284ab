package lck

import "sync"

// Pin keeps the client's connection open until unpin is called, even after [Lock.Lost] or [Client.Close], and returns its socket.
// It is for a holder whose work continues in other processes. If they inherit the socket, the exit of the holder releases the
// client's locks only when they have all closed it. They must not read or write it. It reports POLLRDHUP when the service has
// disconnected the client.
//
// A pin neither extends the lease nor delays [Lock.Unlock]. The caller must not close fd. [ErrLost]: the lock is no longer held.
func (l *Lock) Pin() (fd int, unpin func(), err error) {
	s := l.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if !l.Valid() {
		return -1, nil, ErrLost
	}
	s.users++
	return s.c.Fd(), sync.OnceFunc(s.unpin), nil
}

// unpin closes the connection after its last user.
func (s *session) unpin() {
	s.mu.Lock()
	s.users--
	last := s.users == 0
	s.mu.Unlock()
	if last {
		_ = s.c.Close() // it fails only if repeated
	}
}
