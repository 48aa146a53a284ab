package server

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/process/upgrade"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/lcr/handover"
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

const (
	// keyServices has the progress and the result of upgrading the services.
	keyServices       = "runtime.replace.services"
	servicesUpgrading = "upgrading"
	// keyForce is set by corosync-cfgtool --replace --force.
	keyForce = "runtime.replace.force"
	// featureServices announces a daemon that upgrades the services after it has taken over.
	featureServices = "services"
	// featureNozzle announces a daemon that takes over the nozzle device.
	featureNozzle = "nozzle"
)

// installed is the file that this daemon was started from. A package may have put another one in its place.
var installed, _ = os.Executable()

// successor is the program that is about to take over.
type successor struct {
	line     *handover.Socket
	cmd      *exec.Cmd
	features []string
	copied   logsys.BlackboxCursor
	until    clock.Instant // when to give up
	retry    clock.Instant
	alarm    clock.Alarm
}

// replace starts a program that is to take the place of this process; "" is the installed one.
func (s *server) replace(path string) {
	if path == "" {
		path = installed
	}
	if s.settling && s.queued == "" {
		s.queued = path
		return
	}
	if s.replacing || s.settling {
		s.replaced("failed: a replacement is under way")
		return
	}
	s.replacing = true
	s.replaced("starting " + path)
	settings, err := s.save(func(state *handover.State) {
		s.node.HandSettings(state)
		state.Value("lock", &s.lockFile)
	})
	if err != nil {
		s.notReplaced(err)
		return
	}
	env := os.Environ()
	if s.staysAsParent {
		env = append(env, fmt.Sprintf("%s=%d", upgrade.ParentEnv, os.Getpid()))
	}
	var next *successor
	s.offload(func() {
		if next, err = succeed(path, env, settings); err == nil {
			err = next.copyBlackbox(s.sys)
		}
	}, func() {
		switch {
		case err != nil:
			s.notReplaced(err)
		case slices.Contains(next.features, featureServices):
			s.scheduleHandOver(next)
		default: // a downgrade to 06049e7, which would leave the services as they are
			s.report(keyServices, servicesUpgrading)
			s.upgradeServices(func() { s.scheduleHandOver(next) })
		}
	})
}

func (s *server) scheduleHandOver(next *successor) {
	s.next = next
	s.withdrawKeys()
	next.until = s.loop.Now().Add(momentPatience)
	next.alarm = s.loop.NewAlarm(func() {}) // the end of its turn is what counts
}

// offerKeys creates the keys by which tools recognize features of this daemon.
func (s *server) offerKeys() {
	_ = s.db.SetString(keyCheckConfig, "no")
	if !s.db.Has(keyPending) {
		_ = s.db.SetString(keyPending, "")
	}
}

// withdrawKeys deletes them, because the successor inherits the map and may be a release without those features.
func (s *server) withdrawKeys() {
	_ = s.db.Delete(keyCheckConfig)
	_ = s.db.Delete(keyPending)
}

// upgradeServices replaces the services whose executables have changed, reports the result and calls done.
func (s *server) upgradeServices(done func()) {
	s.node.CompleteConfig(func(unread error) {
		if unread != nil {
			unread = fmt.Errorf("cannot read which services are durable; correct corosync.conf and reload it: %w", unread)
		}
		s.services.Upgrade(func(err error) { s.servicesUpgraded(errors.Join(unread, err), done) })
	})
}

func (s *server) servicesUpgraded(err error, done func()) {
	status := "done: up to date"
	if err != nil {
		s.log.Errorf("Not all services were upgraded: %v", err)
		status = failure(err)
	}
	s.updatePending(func() {
		s.report(keyServices, status)
		done()
	})
}

// save returns the state that hand fills. Saving only reads the node, so the daemon can continue after a panic.
func (s *server) save(hand func(*handover.State)) (state *handover.State, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = panicError(s.log, "the running daemon panicked while saving its state", r)
		}
	}()
	state = handover.Save()
	hand(state)
	return state, state.Err()
}

// panicError logs the stack of a recovered panic, and returns the panic as an error.
func panicError(log logsys.Logger, what string, value any) error {
	for line := range strings.Lines(string(debug.Stack())) {
		log.Errorf("%s", strings.Replace(line, "\t", "    ", 1))
	}
	return fmt.Errorf("%s: %v", what, value)
}

// stayAsParent does not return if this process has been replaced and must not exit.
func (s *server) stayAsParent() {
	if n := s.replacedBy; n != nil && s.staysAsParent {
		s.guardian.Stop()
		s.sys.Close(closeWait)
		upgrade.BecomeParent(n.cmd.Process.Pid, s.lockFile, n.line.FD())
	}
}

// succeed starts the program and waits until it is ready for the node.
func succeed(path string, env []string, settings *handover.State) (*successor, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("socketpair", err)
	}
	theirs := os.NewFile(uintptr(pair[1]), "line")
	n := &successor{line: handover.PacketSocket(pair[0])}
	n.cmd = &exec.Cmd{
		Path: path, Args: os.Args, Env: append(env, lineEnv+"=3"), Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
		ExtraFiles: []*os.File{theirs},
	}
	err = n.cmd.Start()
	_ = theirs.Close()
	if err != nil {
		n.line.Close()
		return nil, err
	}
	features, err := n.exchange(settings, lineReady, startPatience)
	if err != nil {
		return nil, n.abort(err)
	}
	n.features = strings.Fields(features)
	return n, nil
}

var (
	errExited     = errors.New("the new daemon exited")
	errNoResponse = errors.New("the new daemon did not respond")
)

// exchange sends a state to the new program, and returns the text of its response.
func (n *successor) exchange(state *handover.State, want byte, wait time.Duration) (string, error) {
	n.line.SetDeadline(time.Now().Add(wait))
	var kind byte
	var text string
	err := n.line.SendState(state)
	// A process that has exited may have left its reason in the socket.
	if err == nil || errors.Is(err, unix.EPIPE) || errors.Is(err, unix.ECONNRESET) {
		n.line.SetDeadline(time.Now().Add(wait))
		kind, text, err = n.line.Receive()
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return "", fmt.Errorf("%w within %v", errNoResponse, wait)
	case errors.Is(err, io.EOF):
		return "", errExited
	case err != nil:
		return "", err
	case kind == lineError:
		return "", errors.New(text)
	case kind != want:
		return "", fmt.Errorf("%w: control message %q, want %q", handover.ErrUnexpected, kind, want)
	}
	return text, nil
}

// abort ends the new program. It has done nothing yet that anybody could notice, and will not. The result is
// cause, with the exit status if the program ended by itself, or the state of its threads if it hangs.
func (n *successor) abort(cause error) error {
	if errors.Is(cause, errNoResponse) {
		cause = fmt.Errorf("%w (threads: %s)", cause, upgrade.DescribeThreads(n.cmd.Process.Pid))
	}
	_ = n.line.Send(lineAbort, "") // or it is dead
	_ = n.cmd.Process.Kill()
	_ = n.cmd.Wait()
	n.line.Close()
	switch {
	case !errors.Is(cause, errExited):
		return cause
	case n.cmd.ProcessState.ExitCode() == exitRunning:
		return fmt.Errorf("%s does not support live upgrades: it tried to start as a second daemon", n.cmd.Path)
	}
	return fmt.Errorf("%w (%v)", cause, n.cmd.ProcessState)
}

// report sets a status key. Its trackers are notified even if the text is the same as before.
func (s *server) report(key, status string) {
	status = strings.NewReplacer("\n", "; ", "\x00", "?").Replace(status[:min(len(status), handover.MaxMessage)])
	if old, _ := s.db.GetString(key); old == status {
		_ = s.db.Delete(key)
	}
	_ = s.db.SetString(key, status)
}

func failure(err error) string { return "failed: " + err.Error() }

// replaced tells who waits for it how a replacement goes.
func (s *server) replaced(status string) { s.report(node.KeyReplaced, status) }

func (s *server) notReplaced(err error) {
	s.log.Errorf("Live upgrade failed, this daemon keeps running: %v", err)
	s.updatePending(func() {
		s.replacing = false
		s.offerKeys()
		s.replaced(failure(err))
	})
}

// turnEnd is called when nothing is half done. It hands the node over if somebody waits for it.
func (s *server) turnEnd() {
	n := s.next
	if n == nil || s.ended || s.loop.Now() < n.retry {
		return
	}
	debug.SetGCPercent(-1) // the node stands still now
	defer debug.SetGCPercent(s.gcPercent)
	state, err := s.save(func(state *handover.State) {
		if slices.Contains(n.features, featureNozzle) {
			if s.node.HandNozzle(state); state.Err() != nil {
				return
			}
		}
		s.node.Hand(state)
		s.services.Hand(state)
		s.handBlackbox(state)
	})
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
		s.offload(func() { err = n.abort(err) }, func() {
			s.node.LookAgain() // earlier releases consume wake-ups of coroipc clients while they restore
			s.notReplaced(err)
		})
	}
}

// handOver gives the node away, and ends this process. After an error it goes on.
func (s *server) handOver(n *successor, state *handover.State) error {
	begin := time.Now()
	if _, err := n.exchange(state, lineTaken, min(s.cfg.Totem.Token()/3, mostStandstill)); err != nil {
		return err
	}
	if err := n.line.Send(lineGo, ""); err != nil {
		return errExited
	}
	// From here on the node is the other's.
	s.guardian.Keep(nil, nil)
	s.lock.Load().give()
	s.replacedBy = n
	s.relay.forwardTo(n.cmd.Process.Pid)
	s.log.Noticef("Live upgrade complete: process %d has replaced this daemon. The node was paused for %.1f ms.", n.cmd.Process.Pid,
		float64(time.Since(begin))/float64(time.Millisecond))
	if s.node.HasNozzle() && !slices.Contains(n.features, featureNozzle) {
		s.log.Warningf("The nozzle device is removed, because the new daemon does not support it")
	}
	s.ended, s.status = true, handedOver
	s.loop.Halt()
	tellMainPID(n.cmd.Process.Pid, s.log)
	return nil
}
