package ctl

import (
	"context"
	"os"
	"os/signal"
	"runtime"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// interruptIgnored is true in a script's background job. It is read before main installs a handler.
var interruptIgnored = signal.Ignored(unix.SIGINT)

// lockSignals are the signals that end the wait for a lock, and later go to its command.
type lockSignals struct {
	caught      chan os.Signal
	interrupted atomic.Bool // SIGINT was among them
}

func catchSignals() *lockSignals {
	if interruptIgnored {
		signal.Ignore(unix.SIGINT)
	}
	all := []os.Signal{unix.SIGHUP, unix.SIGINT, unix.SIGQUIT, unix.SIGTERM, unix.SIGUSR1, unix.SIGUSR2}
	l := &lockSignals{caught: make(chan os.Signal, len(all))}
	for _, s := range all {
		if !signal.Ignored(s) {
			signal.Notify(l.caught, s)
		}
	}
	return l
}

func (l *lockSignals) record(s os.Signal) syscall.Signal {
	if s == unix.SIGINT {
		l.interrupted.Store(true)
	}
	return s.(syscall.Signal)
}

// interrupt returns a context that a signal ends. The function ends it too, and returns that signal or 0.
func (l *lockSignals) interrupt(ctx context.Context) (context.Context, func() syscall.Signal) {
	ctx, cancel := context.WithCancel(ctx)
	result := make(chan syscall.Signal, 1)
	go func() {
		defer close(result)
		select {
		case s := <-l.caught:
			result <- l.record(s)
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, func() syscall.Signal {
		cancel()
		return <-result
	}
}

// forward returns the signals until finish.
func (l *lockSignals) forward() <-chan syscall.Signal {
	out := make(chan syscall.Signal, cap(l.caught))
	go func() {
		for caught := range l.caught {
			select {
			case out <- l.record(caught):
			default:
			}
		}
	}()
	return out
}

// finish ends the process by SIGINT if that has ended the command or the wait. Only then does bash abort a script.
func (l *lockSignals) finish(code int) {
	signal.Stop(l.caught)
	close(l.caught)
	for s := range l.caught {
		l.record(s)
	}
	if code == exitSignalBase+int(unix.SIGINT) && l.interrupted.Load() {
		signal.Reset(unix.SIGINT)
		runtime.LockOSThread()
		_ = unix.Tgkill(os.Getpid(), unix.Gettid(), unix.SIGINT) // otherwise the exit code reports it
	}
}
