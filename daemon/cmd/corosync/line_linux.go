package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/handover"
)

// line connects a daemon with the one that takes its place. Messages are one letter and a text:
//
//	old  -> new   S  state: a file with its bytes, then
//	              F  descriptors, as many as fit into a message
//	new  -> old   R  ready for the node; the text lists optional features
//	              T  the node is restored, and stands still
//	              E  error
//	old  -> new   G  go
//	              A  abort: the old one goes on
//
// The end of the line means that the other process is dead. A new daemon that has the node goes on then.
type line struct{ fd int }

const (
	lineState   = 'S'
	lineFiles   = 'F'
	lineReady   = 'R'
	lineTaken   = 'T'
	lineError   = 'E'
	lineGo      = 'G'
	lineAbort   = 'A'
	lineMessage = 4096 // bytes
	// lineFilesMax is what the kernel takes with one message (SCM_MAX_FD), rounded down.
	lineFilesMax = 250
)

func (l line) send(kind byte, text string, fds ...int) error {
	var rights []byte
	if len(fds) > 0 {
		rights = unix.UnixRights(fds...)
	}
	msg := append([]byte{kind}, text[:min(len(text), lineMessage-1)]...)
	for {
		err := unix.Sendmsg(l.fd, msg, rights, nil, unix.MSG_NOSIGNAL)
		if err != unix.EINTR {
			return os.NewSyscallError("send to the other daemon", err)
		}
	}
}

// receive waits for a message; a negative time is no limit. io.EOF: the other process is dead. os.ErrDeadlineExceeded: time is up.
func (l line) receive(wait time.Duration) (kind byte, text string, fds []int, err error) {
	end := time.Now().Add(wait)
	for {
		ms := -1
		if wait >= 0 {
			ms = int(max(time.Until(end), 0) / time.Millisecond)
		}
		poll := []unix.PollFd{{Fd: int32(l.fd), Events: unix.POLLIN}}
		n, err := unix.Poll(poll, ms)
		switch {
		case err == unix.EINTR:
			continue
		case err != nil:
			return 0, "", nil, os.NewSyscallError("poll", err)
		case n == 0:
			return 0, "", nil, os.ErrDeadlineExceeded
		}
		break
	}
	msg, oob := make([]byte, lineMessage), make([]byte, unix.CmsgSpace(4*lineFilesMax))
	n, oobn, flags, _, err := unix.Recvmsg(l.fd, msg, oob, unix.MSG_CMSG_CLOEXEC)
	if err == unix.ECONNRESET { // reported once, ahead of the peer's last message
		n, oobn, flags, _, err = unix.Recvmsg(l.fd, msg, oob, unix.MSG_CMSG_CLOEXEC|unix.MSG_DONTWAIT)
	}
	switch {
	case err == unix.ECONNRESET || err == nil && n == 0:
		return 0, "", nil, io.EOF
	case err != nil:
		return 0, "", nil, os.NewSyscallError("receive from the other daemon", err)
	case flags&unix.MSG_CTRUNC != 0:
		return 0, "", nil, errors.New("cannot receive all descriptors: too many open files, or denied by a security policy")
	}
	list, err := unix.ParseSocketControlMessage(oob[:oobn])
	if err != nil {
		return 0, "", nil, os.NewSyscallError("receive descriptors", err)
	}
	for i := range list {
		more, err := unix.ParseUnixRights(&list[i])
		if err != nil {
			return 0, "", nil, os.NewSyscallError("receive descriptors", err)
		}
		fds = append(fds, more...)
	}
	return msg[0], string(msg[1:n]), fds, nil
}

// sendState sends a state with its descriptors.
func (l line) sendState(s *handover.State) error {
	fd, err := unix.MemfdCreate("corosync-handover", unix.MFD_CLOEXEC)
	if err != nil {
		return os.NewSyscallError("create a memfd", err)
	}
	file := os.NewFile(uintptr(fd), "handover")
	defer file.Close()
	if _, err := file.Write(s.Bytes()); err != nil {
		return err
	}
	fds := s.Files()
	if err := l.send(lineState, fmt.Sprint(len(fds)), fd); err != nil {
		return err
	}
	for len(fds) > 0 {
		n := min(len(fds), lineFilesMax)
		if err := l.send(lineFiles, "", fds[:n]...); err != nil {
			return err
		}
		fds = fds[n:]
	}
	return nil
}

var errLine = errors.New("unexpected message on the control socket")

// receiveState waits for a state.
func (l line) receiveState() (*handover.State, error) {
	kind, text, fds, err := l.receive(-1)
	if err != nil {
		return nil, err
	}
	count := 0
	if _, err := fmt.Sscan(text, &count); err != nil || kind != lineState || len(fds) != 1 {
		return nil, errLine
	}
	file := os.NewFile(uintptr(fds[0]), "handover")
	defer file.Close()
	// Its offset is shared with the writer, who is at the end.
	data, err := io.ReadAll(io.NewSectionReader(file, 0, 1<<40))
	if err != nil {
		return nil, err
	}
	var files []int
	for len(files) < count {
		kind, _, fds, err := l.receive(-1)
		if err != nil {
			return nil, err
		}
		if kind != lineFiles || len(fds) == 0 {
			return nil, errLine
		}
		files = append(files, fds...)
	}
	return handover.Open(data, files)
}
