package loop

import (
	"encoding/binary"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// maxEvents is the number of descriptors that one turn serves. The next turn serves the rest.
const maxEvents = 256

// The loop is busy after busyTurns waits in a row that ended within shortWait. It then blocks in the system call, which has
// the lower latency, and otherwise at the gate.
const (
	busyTurns = 16
	shortWait = 5 * time.Millisecond
)

// poller is the wait of the loop. Timeouts have nanosecond resolution: epoll_pwait2 where the kernel has it, else a
// timerfd in the set.
type poller struct {
	fd        int
	events    []unix.EpollEvent
	timerFD   int
	hasPwait2 bool
	gate      *gate // nil if it does not work here
	quick     int   // waits in a row that ended within shortWait
	parked    bool  // the last wait was at the gate, which has yielded the processor
}

func (p *poller) open() error {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return fmt.Errorf("loop: epoll: %w", err)
	}
	p.fd, p.timerFD = fd, -1
	p.events = make([]unix.EpollEvent, maxEvents)
	// Try the call once, without waiting: old kernels and some sandboxes do not have it.
	_, err = p.pwait2(0)
	p.hasPwait2 = err != unix.ENOSYS && err != unix.EPERM
	p.gate, _ = openGate(fd) // without it, an idle loop only costs more
	if err := p.openTimer(); err != nil {
		p.close()
		return err
	}
	return nil
}

func (p *poller) openTimer() error {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_CLOEXEC|unix.TFD_NONBLOCK)
	if err != nil {
		return fmt.Errorf("loop: timerfd: %w", err)
	}
	// Slot -1 belongs to nobody: the event ends the wait and is ignored by dispatch. Edge-triggered, so that the
	// expiry need not be read away.
	ev := unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLET, Fd: -1}
	if err := unix.EpollCtl(p.fd, unix.EPOLL_CTL_ADD, fd, &ev); err != nil {
		unix.Close(fd)
		return fmt.Errorf("loop: timerfd: %w", err)
	}
	p.timerFD = fd
	return nil
}

func (p *poller) close() {
	p.closeGate()
	if p.timerFD >= 0 {
		unix.Close(p.timerFD)
		p.timerFD = -1
	}
	if p.fd >= 0 {
		unix.Close(p.fd)
		p.fd = -1
	}
}

func (p *poller) closeGate() {
	if p.gate != nil {
		p.gate.close()
		p.gate = nil
	}
}

// wait waits up to d (negative: for ever) and returns the number of events in p.events.
// sooner says that the last turn has started the timer which ends the wait, as a node does when it expects a response.
// An older timer that happens to be near does not keep an idle loop from the gate.
func (p *poller) wait(d time.Duration, sooner bool) (int, error) {
	idle := p.parked && !sooner && d != 0
	p.parked = false
	if p.gate == nil || d >= 0 && d <= shortWait && !idle {
		return p.block(d)
	}
	if p.quick >= busyTurns {
		n, err := p.block(shortWait)
		if n == 0 {
			p.quick = 0
		}
		return n, err
	}
	begin := time.Now()
	p.parked = true
	if p.setTimer(max(d, 0)) != nil || p.gate.wait() != nil {
		p.closeGate()
	}
	if p.quick++; time.Since(begin) > shortWait {
		p.quick = 0
	}
	return p.block(0)
}

// setTimer replaces the previous setting; 0 stops the timer. One that is out of date costs one empty turn.
func (p *poller) setTimer(d time.Duration) error {
	return unix.TimerfdSettime(p.timerFD, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(d))}, nil)
}

// block is wait in a system call.
func (p *poller) block(d time.Duration) (int, error) {
	var n int
	var err error
	switch {
	case d == 0:
		n, err = pollNow(p.fd, p.events)
	case p.hasPwait2:
		n, err = p.pwait2(d)
	case d < 0:
		n, err = unix.EpollWait(p.fd, p.events, -1)
	default:
		if err = p.setTimer(d); err == nil {
			n, err = unix.EpollWait(p.fd, p.events, -1)
		}
	}
	switch err {
	case nil:
		return n, nil
	case unix.EINTR:
		return 0, nil
	}
	return 0, fmt.Errorf("loop: wait: %w", err)
}

// wake makes an eventfd readable. A full counter is readable already.
func wake(fd int) {
	var one [8]byte
	binary.NativeEndian.PutUint64(one[:], 1)
	_, _ = unix.Write(fd, one[:])
}

func clearWake(fd int) {
	var b [8]byte
	_, _ = unix.Read(fd, b[:])
}
