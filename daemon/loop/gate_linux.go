package loop

import (
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// gate lets an idle loop wait in the Go runtime's network poller instead of in a system call.
//
// The runtime's monitor thread polls a blocked system call up to 60 times before it takes the processor away and sleeps.
// That is negligible in a busy loop, but would be nearly all the work of an idle daemon.
//
//	descriptors --> epoll set of the loop --> gate --> epoll set of the runtime
//
// The gate is an epoll set whose only entry is armed for one event at each wait, so a busy loop does not wake the poller.
type gate struct {
	file    *os.File
	raw     syscall.RawConn
	set     int
	armed   bool
	err     error
	event   [1]unix.EpollEvent
	readyFn func(uintptr) bool
}

func openGate(set int) (*gate, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("loop: epoll: %w", err)
	}
	if err = unix.SetNonblock(fd, true); err == nil {
		err = unix.EpollCtl(fd, unix.EPOLL_CTL_ADD, set, &unix.EpollEvent{Events: unix.EPOLLONESHOT})
	}
	g := &gate{file: os.NewFile(uintptr(fd), "event loop"), set: set}
	g.readyFn = g.ready
	if err == nil {
		g.raw, err = g.file.SyscallConn()
	}
	if err != nil {
		g.close()
		return nil, fmt.Errorf("loop: nested epoll: %w", err)
	}
	return g, nil
}

func (g *gate) close() { _ = g.file.Close() }

// wait returns when the loop's epoll set has an event, or spuriously.
func (g *gate) wait() error {
	g.armed = false
	if err := g.raw.Read(g.readyFn); err != nil {
		return err
	}
	return g.err
}

// ready is called by the runtime before it waits, and again after each event.
func (g *gate) ready(fd uintptr) bool {
	if !g.armed {
		g.armed = true
		g.err = unix.EpollCtl(int(fd), unix.EPOLL_CTL_MOD, g.set, &unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLONESHOT})
		return g.err != nil
	}
	// The runtime's entry is edge-triggered, and reports the next event only if this one has been taken.
	_, _ = pollNow(int(fd), g.event[:])
	return true
}
