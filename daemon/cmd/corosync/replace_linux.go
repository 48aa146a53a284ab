package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/handover"
	"github.com/corosync-go/corosync/daemon/node"
)

// A running daemon can be replaced by another program, mostly its next release, while ring and clients do not notice:
//
//  1. The new program is started beside the old one. It gets the configuration, and prepares all that takes time.
//  2. Between two turns of its loop, the old one gives it the whole node, and stands still.
//  3. The new one restores the node, and says so. Then the old one lets it go, and ends.
//
// Until then the old daemon has changed nothing. So it goes on if the new one says no, dies or takes too long.

const (
	// startPatience is how long the new program may take to be ready, momentPatience how long the old one looks for a moment at which
	// it can hand over: no ring is being formed, and no reload is under way.
	startPatience  = 20 * time.Second
	momentPatience = 20 * time.Second
	momentInterval = 5 * time.Millisecond
	// mostStandstill bounds the time in which neither daemon serves the ring. It is never more than a third of the token timeout.
	mostStandstill = time.Second
)

// installed is the file that this daemon was started from. A package may have put another one in its place.
var installed, _ = os.Executable()

// successor is the program that is about to take over.
type successor struct {
	line   line
	cmd    *exec.Cmd
	ended  chan struct{}
	until  clock.Instant // when to give up
	retry  clock.Instant
	alarm  clock.Alarm
	reason error // why it could not be done yet
}

// replace starts a program that is to take the place of this process; "" is the installed one.
func (s *server) replace(path string) {
	if path == "" {
		path = installed
	}
	if s.replacing {
		s.replaced("failed: a replacement is under way")
		return
	}
	s.replacing = true
	s.replaced("starting " + path)
	settings := handover.Save()
	s.node.HandSettings(settings)
	settings.Value("lock", &s.lockFile)
	if settings.Err() != nil {
		s.notReplaced(settings.Err())
		return
	}
	var next *successor
	var err error
	s.offload(func() { next, err = succeed(path, settings) }, func() {
		if err != nil {
			s.notReplaced(err)
			return
		}
		s.next = next
		next.until = s.loop.Now().Add(momentPatience)
		next.alarm = s.loop.NewAlarm(func() {}) // the end of its turn is what counts
	})
}

// succeed starts the program and waits until it is ready for the node.
func succeed(path string, settings *handover.State) (*successor, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("socketpair", err)
	}
	theirs := os.NewFile(uintptr(pair[1]), "line")
	n := &successor{line: line{pair[0]}, ended: make(chan struct{})}
	n.cmd = &exec.Cmd{
		Path: path, Args: os.Args, Env: append(os.Environ(), lineEnv+"=3"), Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
		ExtraFiles: []*os.File{theirs},
	}
	err = n.cmd.Start()
	theirs.Close()
	if err != nil {
		unix.Close(n.line.fd)
		return nil, err
	}
	go func() {
		_ = n.cmd.Wait()
		close(n.ended)
	}()
	if err = n.line.sendState(settings); err == nil {
		err = n.expect(lineReady, startPatience)
	}
	if err != nil {
		n.abort()
		return nil, err
	}
	return n, nil
}

// expect waits for a message of the new program.
func (n *successor) expect(want byte, wait time.Duration) error {
	kind, text, _, err := n.line.receive(wait)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("the new daemon has not answered within %v", wait)
	case err != nil:
		return fmt.Errorf("the new daemon has ended: %w", err)
	case kind == lineError:
		return errors.New(text)
	case kind != want:
		return errLine
	}
	return nil
}

// abort ends the new program. It has done nothing yet that anybody could notice, and will not.
func (n *successor) abort() {
	_ = n.line.send(lineAbort, "") // or it is dead
	_ = n.cmd.Process.Kill()
	<-n.ended
	unix.Close(n.line.fd)
}

// replaced tells who waits for it how a replacement goes.
func (s *server) replaced(status string) { _ = s.db.SetString(node.KeyReplaced, status) }

func (s *server) notReplaced(err error) {
	s.replacing = false
	s.log.Errorf("This daemon has not been replaced, and goes on: %v", err)
	s.replaced("failed: " + strings.ReplaceAll(err.Error(), "\n", "; "))
}

// turnEnd is called when nothing is half done. It hands the node over if somebody waits for it.
func (s *server) turnEnd() {
	n := s.next
	if n == nil || s.ended || s.loop.Now() < n.retry {
		return
	}
	debug.SetGCPercent(-1) // the node stands still now
	defer debug.SetGCPercent(s.gcPercent)
	state := handover.Save()
	s.node.Hand(state)
	s.services.Hand(state)
	err := state.Err()
	if errors.Is(err, handover.ErrLater) && s.loop.Now() < n.until {
		n.retry = s.loop.Now().Add(momentInterval)
		n.alarm.Set(n.retry)
		return
	}
	s.next = nil
	if err == nil {
		err = s.handOver(n, state)
	}
	if err != nil {
		n.alarm.Stop()
		s.offload(n.abort, func() { s.notReplaced(err) })
	}
}

// handOver gives the node away, and ends this process. After an error it goes on.
func (s *server) handOver(n *successor, state *handover.State) error {
	begin := time.Now()
	if err := n.line.sendState(state); err != nil {
		return err
	}
	if err := n.expect(lineTaken, min(s.cfg.Totem.Token()/3, mostStandstill)); err != nil {
		return err
	}
	if err := n.line.send(lineGo, ""); err != nil {
		return fmt.Errorf("the new daemon has ended: %w", err)
	}
	// From here on the node is the other's.
	s.guardian.Keep(nil, nil)
	s.lock.give()
	s.log.Noticef("Process %d has taken the place of this one. The node stood still for %.1f ms.", n.cmd.Process.Pid,
		float64(time.Since(begin))/float64(time.Millisecond))
	s.ended, s.status = true, handedOver
	s.loop.Halt()
	tellMainPID(n.cmd.Process.Pid, s.log)
	return nil
}
