package sock

import (
	"os"

	"golang.org/x/sys/unix"
)

// backlog is how many clients can wait to be accepted. Other libraries fail with "try again" when it is full, so it is
// eight times libqb's, as far as net.core.somaxconn allows.
const backlog = 1024

// Listener is a non-blocking listening socket whose connections carry credentials.
type Listener struct {
	Fd    int
	Guard Guard
	path  string
}

// Listen opens a socket for all users. path is that of addr in the file system, or "" for an abstract address.
func Listen(addr *Address, path string) (Listener, error) {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return Listener{}, os.NewSyscallError("socket", err)
	}
	l := Inherit(fd, path)
	l.unlink()
	if err = Bind(fd, addr); err == nil && path != "" {
		err = unix.Chmod(path, 0o777)
	}
	if err == nil {
		err = SetPasscred(fd, 1)
	}
	if err == nil {
		err = unix.Listen(fd, backlog)
	}
	if err != nil {
		_ = unix.Close(fd)
		return Listener{}, os.NewSyscallError("bind", err)
	}
	return l, nil
}

// Inherit returns the listener for an open socket.
func Inherit(fd int, path string) Listener { return Listener{fd, NewGuard(fd), path} }

// AllowRights lets clients pass descriptors as before Linux 6.16, for tests.
func (l *Listener) AllowRights() { l.Guard = AllowRights(l.Fd) }

// Accept takes one waiting client; see [Guard.Accept].
func (l *Listener) Accept() (Handshake, error) {
	fd, err := l.Guard.Accept(l.Fd)
	return Handshake{Fd: fd, Guard: l.Guard}, err
}

// Close stops listening. Accepted connections stay open.
func (l *Listener) Close() error {
	if l.Fd < 0 {
		return os.ErrClosed
	}
	err := l.Guard.CloseListener(l.Fd)
	l.Fd = -1
	l.unlink()
	return err
}

func (l *Listener) unlink() {
	if l.path != "" {
		_ = unix.Unlink(l.path) // if it remains, the next bind fails
	}
}

// Handshake is an accepted socket until its client is admitted or refused.
type Handshake struct {
	Fd    int
	Guard Guard
	Creds Credentials

	received int
}

// Read continues to fill request, which must be the same in each call, and reports whether it is complete.
func (h *Handshake) Read(request []byte) (complete bool, err error) {
	for h.received < len(request) {
		var creds Credentials
		n, found, err := h.Guard.RecvCreds(h.Fd, request[h.received:], &creds)
		switch {
		case err == unix.EINTR:
			continue
		case err == unix.EAGAIN:
			return false, nil
		case err != nil:
			return false, err
		case n == 0:
			return false, unix.ENOTCONN
		case !found, h.received > 0 && creds != h.Creds:
			// A user can start a privileged executable with the socket as its output. That must not lend its
			// credentials to the other parts of the request.
			return false, unix.EBADMSG
		}
		h.Creds = creds
		h.received += n
	}
	_ = SetPasscred(h.Fd, 0) // cannot fail on an open socket
	return true, nil
}

// Close drops the client.
func (h *Handshake) Close() {
	if h.Fd >= 0 {
		h.Guard.Close(h.Fd)
		h.Fd = -1
	}
}
