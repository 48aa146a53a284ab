package handover

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// MaxMessage is the size limit of a control message in bytes. Longer texts are truncated.
	MaxMessage = 4096
	// maxRights is the number of descriptors that one message can carry (SCM_MAX_FD).
	maxRights = 253
)

var (
	// ErrUnexpected reports a message that the protocol does not allow at this point.
	ErrUnexpected = errors.New("unexpected message on the control socket")
	// ErrDescriptors reports that the kernel discarded descriptors that the peer had sent.
	ErrDescriptors = errors.New("cannot receive all descriptors: too many open files, or denied by a security policy")
)

// Socket is one end of the Unix socket between a process and its successor. It carries states, their descriptors, and control
// messages, which consist of a one-byte kind and a text. The caller defines the kinds other than 'S' and 'F'.
//
// The methods block the calling thread and do not depend on the runtime's poller. They return io.EOF once the peer has closed
// its end, and os.ErrDeadlineExceeded after the deadline. A Socket has no finalizer, so an end that is never closed shows the peer
// when the process exits.
type Socket struct {
	fd       int
	stream   bool
	deadline time.Time
}

// PacketSocket takes ownership of a connected SOCK_SEQPACKET socket.
func PacketSocket(fd int) *Socket { return &Socket{fd: fd} }

// StreamSocket takes ownership of a connected SOCK_STREAM socket. A stream has no message boundaries, so only the last message
// may have a text; see [Socket.ReceiveRest].
func StreamSocket(fd int) *Socket { return &Socket{fd: fd, stream: true} }

// FD returns the descriptor, or -1 after Close.
func (s *Socket) FD() int { return s.fd }

// SetDeadline limits all later calls. The zero time means no limit.
func (s *Socket) SetDeadline(t time.Time) { s.deadline = t }

// Close closes the socket. Further calls do nothing.
func (s *Socket) Close() {
	if s.fd >= 0 {
		_ = unix.Close(s.fd)
		s.fd = -1
	}
}

// Send sends a control message.
func (s *Socket) Send(kind byte, text string) error {
	return s.write(append([]byte{kind}, text[:min(len(text), MaxMessage-1)]...))
}

// Receive waits for a control message.
func (s *Socket) Receive() (kind byte, text string, err error) {
	kind, text, fds, err := s.receive()
	closeAll(fds)
	return kind, text, err
}

// ReceiveRest returns what the peer writes until it closes a stream, or until the deadline.
func (s *Socket) ReceiveRest() string {
	text, _ := io.ReadAll(bytesOf{s})
	return string(text)
}

func (s *Socket) receive() (kind byte, text string, fds []int, err error) {
	msg := make([]byte, MaxMessage)
	if s.stream {
		msg = msg[:1]
	}
	n, fds, err := s.read(msg)
	if err != nil {
		return 0, "", nil, err
	}
	return msg[0], string(msg[1:n]), fds, nil
}

// write sends all of data, with the descriptors attached to its first byte.
func (s *Socket) write(data []byte, fds ...int) error {
	var rights []byte
	if len(fds) > 0 {
		rights = unix.UnixRights(fds...)
	}
	for len(data) > 0 {
		switch n, err := unix.SendmsgN(s.fd, data, rights, nil, unix.MSG_NOSIGNAL|unix.MSG_DONTWAIT); err {
		case nil:
			data, rights = data[n:], nil
		case unix.EAGAIN, unix.EINTR:
			if err := s.wait(unix.POLLOUT); err != nil {
				return err
			}
		default:
			return os.NewSyscallError("send to the other process", err)
		}
	}
	return nil
}

// read receives at least one byte, and the descriptors attached to it.
func (s *Socket) read(data []byte) (n int, fds []int, err error) {
	oob := make([]byte, unix.CmsgSpace(4*maxRights))
	for reset := false; ; {
		n, oobn, flags, _, err := unix.Recvmsg(s.fd, data, oob, unix.MSG_CMSG_CLOEXEC|unix.MSG_DONTWAIT)
		switch {
		case err == unix.EAGAIN || err == unix.EINTR:
			if err := s.wait(unix.POLLIN); err != nil {
				return 0, nil, err
			}
		case err == unix.ECONNRESET && !reset: // reported once, ahead of the peer's last message
			reset = true
		case err == unix.ECONNRESET || err == nil && n == 0:
			return 0, nil, io.EOF
		case err != nil:
			return 0, nil, os.NewSyscallError("receive from the other process", err)
		default:
			fds, err := parseRights(oob[:oobn], flags&unix.MSG_CTRUNC != 0)
			return n, fds, err
		}
	}
}

// parseRights returns the received descriptors. If some are missing, it closes the others.
func parseRights(oob []byte, truncated bool) (fds []int, err error) {
	list, err := unix.ParseSocketControlMessage(oob)
	for i := range list {
		if more, err := unix.ParseUnixRights(&list[i]); err == nil {
			fds = append(fds, more...)
		}
	}
	if truncated {
		err = ErrDescriptors
	} else if err != nil {
		err = fmt.Errorf("receive descriptors: %w", err)
	}
	if err != nil {
		closeAll(fds)
		return nil, err
	}
	return fds, nil
}

func (s *Socket) wait(event int16) error {
	for {
		var timeout *unix.Timespec
		if !s.deadline.IsZero() {
			timeout = new(unix.NsecToTimespec(int64(max(time.Until(s.deadline), 0))))
		}
		switch n, err := unix.Ppoll([]unix.PollFd{{Fd: int32(s.fd), Events: event}}, timeout, nil); {
		case err == unix.EINTR:
		case err != nil:
			return os.NewSyscallError("poll", err)
		case n == 0:
			return os.ErrDeadlineExceeded
		default:
			return nil
		}
	}
}

// bytesOf reads the plain bytes of a stream.
type bytesOf struct{ s *Socket }

func (b bytesOf) Read(data []byte) (int, error) {
	n, fds, err := b.s.read(data)
	closeAll(fds)
	return n, err
}

func closeAll(fds []int) {
	for _, fd := range fds {
		_ = unix.Close(fd)
	}
}
