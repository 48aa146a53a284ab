package emulator

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/process/sched"
)

// Sources of events other than the ports, which count from 0.
const (
	timerEvent = -1 - iota
	controlEvent
)

// loop connects the fabric to its sockets and its timer.
type loop struct {
	fabric
	sockets      []*socket
	epoll, timer int
	epoch        time.Time
	armed        time.Duration // the timer's deadline
	buf, control []byte
}

// Main runs the emulator until its standard input ends, and returns the exit code.
func Main() int {
	_ = sched.Set(sched.Highest) // without the privilege, busy CPUs make frames late
	l := &loop{epoch: time.Now(), buf: make([]byte, 1<<17), control: make([]byte, 64)}
	err := l.open()
	if err == nil {
		err = l.run()
	}
	// Each close waits for an RCU grace period, and an exit would take them in turn.
	var closing sync.WaitGroup
	for _, s := range l.sockets {
		closing.Go(func() { _ = unix.Close(s.fd) })
	}
	closing.Wait()
	if errors.Is(err, io.EOF) {
		return 0
	}
	fmt.Fprintln(os.Stderr, err)
	return 1
}

func (l *loop) open() (err error) {
	if l.epoll, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC); err != nil {
		return fmt.Errorf("epoll: %w", err)
	}
	// The timers of the Go runtime have a resolution of a millisecond.
	if l.timer, err = unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_CLOEXEC); err != nil {
		return fmt.Errorf("timerfd: %w", err)
	}
	return errors.Join(l.watch(l.timer, timerEvent), l.watch(unix.Stdin, controlEvent))
}

func (l *loop) watch(fd, source int) error {
	return unix.EpollCtl(l.epoll, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: unix.EPOLLIN, Fd: int32(source)})
}

func (l *loop) run() error {
	events := make([]unix.EpollEvent, 64)
	for {
		if err := l.arm(); err != nil {
			return fmt.Errorf("set the timer: %w", err)
		}
		count, err := unix.EpollWait(l.epoll, events, -1)
		if errors.Is(err, unix.EINTR) {
			continue
		} else if err != nil {
			return fmt.Errorf("epoll: %w", err)
		}
		for _, event := range events[:count] {
			switch event.Fd {
			case timerEvent:
			case controlEvent:
				err = l.respond()
			default:
				err = l.receive(int(event.Fd))
			}
			if err != nil {
				return err
			}
			l.transmit()
		}
	}
}

// arm sets the timer for the first frame, which also clears its last expiry.
func (l *loop) arm() error {
	if l.armed == l.queue.next() {
		return nil
	}
	var spec unix.ItimerSpec
	if l.armed = l.queue.next(); l.armed != 0 {
		spec.Value = unix.NsecToTimespec(int64(max(l.armed-time.Since(l.epoch), 1)))
	}
	return unix.TimerfdSettime(l.timer, 0, &spec, nil)
}

// receive reads a few frames only, so that a burst does not hold back those that are due.
func (l *loop) receive(port int) error {
	for range 16 {
		size, sent, err := l.sockets[port].receive(l.buf, l.control, l.epoch)
		switch {
		case errors.Is(err, unix.EAGAIN), errors.Is(err, unix.ENETDOWN):
			return nil
		case errors.Is(err, unix.EINVAL): // a batch that the offload header cannot describe
			l.overruns++
		case err != nil:
			return fmt.Errorf("receive from node %d: %w", l.ports[port].Node, err)
		default:
			l.forward(sent, port, l.buf[:size])
		}
	}
	return nil
}

func (l *loop) transmit() {
	for f := l.queue.take(time.Since(l.epoch)); f != nil; f = l.queue.take(time.Since(l.epoch)) {
		// The other errors are those of a real link: it is down, or its MTU is too small.
		if _, err := unix.Write(l.sockets[f.port].fd, f.data); errors.Is(err, unix.EAGAIN) {
			l.overruns++
		}
	}
}

// respond serves one call of a Process.
func (l *loop) respond() error {
	var r request
	if err := json.NewDecoder(os.Stdin).Decode(&r); err != nil {
		return err
	}
	if r.Config != nil {
		for port := range l.sockets { // waiting frames were sent on the old network
			if err := l.receive(port); err != nil {
				return err
			}
		}
		l.configure(*r.Config)
		if err := l.configureSockets(); err != nil {
			return err
		}
	}
	for _, s := range l.sockets {
		count, err := s.overruns()
		if err != nil {
			return fmt.Errorf("read socket statistics: %w", err)
		}
		l.overruns += count
	}
	return json.NewEncoder(os.Stdout).Encode(response{l.overruns})
}

func (l *loop) configureSockets() error {
	for i, from := range l.ports {
		if i == len(l.sockets) {
			s, err := openSocket(from.Index)
			if err != nil {
				return err
			}
			l.sockets = append(l.sockets, s)
			if err := l.watch(s.fd, i); err != nil {
				return fmt.Errorf("epoll: %w", err)
			}
		}
		var receivers [][6]byte
		for _, to := range l.ports {
			if carries(from.Port, to.Port) {
				receivers = append(receivers, to.MAC)
			}
		}
		if err := l.sockets[i].accept(receivers); err != nil {
			return fmt.Errorf("attach a socket filter: %w", err)
		}
	}
	return nil
}
