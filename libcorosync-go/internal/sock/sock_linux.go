package sock

import (
	"context"
	"os"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// Credentials are those that the kernel attached to the peer's first message: its thread group, and its real user and group,
// not the effective ones.
type Credentials struct {
	PID int32  `handover:"PID"`
	UID uint32 `handover:"UID"`
	GID uint32 `handover:"GID"`
}

// RecvCreds receives into b, and takes credentials that came along. It returns 0 bytes at the end of the stream.
func RecvCreds(fd int, b []byte, creds *Credentials) (n int, found bool, err error) {
	n, _, found, err = recvCreds(fd, b, 0, creds)
	return n, found, err
}

// recvCreds has room for credentials and nothing else, so that the kernel never gives this process a descriptor that somebody
// has passed. It says MSG_CTRUNC instead.
func recvCreds(fd int, b []byte, flags int, creds *Credentials) (n, got int, found bool, err error) {
	var oob [64]byte
	n, oobn, got, _, err := unix.Recvmsg(fd, b, oob[:unix.CmsgSpace(unix.SizeofUcred)],
		flags|unix.MSG_NOSIGNAL|unix.MSG_DONTWAIT|unix.MSG_CMSG_CLOEXEC)
	if err != nil {
		return 0, 0, false, err
	}
	msgs, err := unix.ParseSocketControlMessage(oob[:oobn])
	if err != nil {
		return n, got, false, nil
	}
	for i := range msgs {
		if u, err := unix.ParseUnixCredentials(&msgs[i]); err == nil {
			*creds, found = Credentials{PID: u.Pid, UID: u.Uid, GID: u.Gid}, true
		}
	}
	return n, got, found, nil
}

// AboveStandard moves a descriptor away from 0, 1 and 2, which belong to the program around.
func AboveStandard(fd int) (int, error) {
	if fd > 2 {
		return fd, nil
	}
	up, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 3)
	unix.Close(fd)
	return up, err
}

// WakeOn gives an eventfd that becomes readable when ctx ends, or -1 if it never does. keep holds the descriptor plus one,
// for the next call. stop ends the watch.
func WakeOn(ctx context.Context, keep *atomic.Int32) (fd int, stop func(), err error) {
	if ctx.Done() == nil {
		return -1, func() {}, nil
	}
	if fd = int(keep.Load()) - 1; fd < 0 {
		if fd, err = unix.Eventfd(0, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC); err == nil {
			fd, err = AboveStandard(fd)
		}
		if err != nil {
			return -1, nil, os.NewSyscallError("eventfd", err)
		}
		keep.Store(int32(fd) + 1)
	}
	return fd, OnEnd(ctx, func() { unix.Write(fd, []byte{1, 0, 0, 0, 0, 0, 0, 0}) }), nil
}

// OnEnd calls f on a goroutine of its own when ctx ends. stop ends the watch, and waits for an f that runs. So what f uses may
// be closed or unmapped after it.
func OnEnd(ctx context.Context, f func()) (stop func()) {
	ran := make(chan struct{})
	cancel := context.AfterFunc(ctx, func() { defer close(ran); f() })
	return func() {
		if !cancel() {
			<-ran
		}
	}
}

// WaitReadable polls fd, and wake if not negative, for timeout; a negative one is for ever. It returns the events of fd. 0 is
// a timeout, a signal, or the other descriptor.
func WaitReadable(fd, wake int, timeout time.Duration) int16 {
	p := [...]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}, {Fd: int32(wake), Events: unix.POLLIN}}
	if !PPoll(p[:], timeout) {
		return 0
	}
	if p[1].Revents != 0 {
		var b [8]byte
		unix.Read(wake, b[:])
	}
	return p[0].Revents
}
