package server

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/process/upgrade"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/version"
)

// lineEnv tells a program that it is to take the place of the daemon at the other end of a descriptor.
const lineEnv = "COROSYNC_GO_TAKEOVER_FD"

// predecessor is the daemon whose place this process takes. See replace_linux.go.
type predecessor struct{ line *handover.Socket }

// succeeding returns the daemon to take over from; nil if there is none. It is called once, before anything else is started.
func succeeding() *predecessor {
	fd, ok := inheritedFD(lineEnv)
	if !ok {
		return nil
	}
	if t, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE); err != nil || t != unix.SOCK_SEQPACKET {
		return nil
	}
	unix.CloseOnExec(fd)
	return &predecessor{handover.PacketSocket(fd)}
}

// takeOver is Start for a process that gets a running node.
func takeOver(from *predecessor, foreground bool, stderr io.Writer) (code int) {
	sys := logsys.New(logsys.Options{Stderr: stderr})
	refuse := func(err error) int {
		from.refuse(err)
		sys.Close(closeWait)
		return exitFatal
	}
	defer func() {
		if from.done() {
			return
		}
		if r := recover(); r != nil {
			code = refuse(panicError(sys.Logger("MAIN"), "the new daemon panicked", r))
		}
	}()
	state, err := from.line.ReceiveState()
	if err != nil {
		return refuse(err)
	}
	var lockFile string
	state.Value("lock", &lockFile)
	cfg, db, err := node.Settings(state, config.OS{})
	if err == nil && foreground {
		err = from.checkExit(db.Has(keyForce))
	}
	if err != nil {
		return refuse(err)
	}
	set, _, err := config.ReadLogging(db)
	if err == nil {
		err = sys.Apply(set)
	}
	if err == nil {
		err = os.Chdir(cfg.System.StateDir)
	}
	if err != nil {
		return refuse(err)
	}
	code = serve(sys, db, cfg, lockFile, nil, from)
	if !from.done() {
		sys.Close(closeWait)
		return code // serve has sent the reason
	}
	return leave(sys, code)
}

// checkExit refuses to replace a foreground daemon whose exit would stop the node. That is release 06049e7
// under a supervisor; later releases stay as the parent process.
func (p *predecessor) checkExit(force bool) error {
	peer, err := unix.GetsockoptUcred(p.line.FD(), unix.SOL_SOCKET, unix.SO_PEERCRED)
	if err != nil {
		return os.NewSyscallError("identify the running daemon", err)
	}
	pid := int(peer.Pid)
	if os.Getenv(upgrade.ParentEnv) != "" || upgrade.StartedWith(pid, lineEnv) || force && pid != 1 {
		return nil
	}
	if err = upgrade.CheckExit(pid); err == nil {
		return nil
	}
	advice := "restart it once, and later upgrades will be live"
	if pid != 1 {
		advice += "; if nothing waits for the process, use corosync-cfgtool --replace --force"
	}
	return fmt.Errorf("%w; %s", err, advice)
}

// damageAdvice is for a node that was taken over from release 06049e7.
const damageAdvice = "an earlier refused reload has deleted configuration keys; correct corosync.conf and run corosync-cfgtool -R"

// explain adds the likely cause to an error of restoring the node.
func (s *server) explain(err error) error {
	if s.damaged {
		return fmt.Errorf("%w (%s)", err, damageAdvice)
	}
	return err
}

// refuse tells the old daemon to go on.
func (p *predecessor) refuse(err error) {
	if p != nil && !p.done() {
		_ = p.line.Send(lineError, err.Error()) // or it is dead
	}
}

func (p *predecessor) done() bool { return p.line == nil }

// node asks for the node, and waits until it comes.
func (p *predecessor) node() (*handover.State, error) {
	if err := p.line.Send(lineReady, featureServices+" "+featureBlackbox+" "+featureNozzle); err != nil {
		return nil, err
	}
	return p.line.ReceiveState()
}

var errAborted = errors.New("the old daemon aborted the live upgrade and keeps running")

// take says that the node is restored, and waits until it may run.
func (p *predecessor) take() error {
	if err := p.line.Send(lineTaken, ""); err != nil {
		return err
	}
	switch kind, _, err := p.line.Receive(); {
	case errors.Is(err, io.EOF): // it has died meanwhile, and nobody else has the node
	case err != nil:
		return err
	case kind != lineGo:
		return errAborted
	}
	return nil
}

// takeOver restores the node and waits until it may run.
func (s *server) takeOver(from *predecessor, state *handover.State) error {
	s.node.HandNozzle(state)
	s.node.Hand(state)
	s.services.Hand(state)
	s.handBlackbox(state)
	if err := state.Finish(); err != nil {
		return err
	}
	if err := from.take(); err != nil {
		return err
	}
	before := &predecessor{from.line}
	from.line = nil
	time.AfterFunc(garbageRest, func() { debug.SetGCPercent(s.gcPercent) })
	s.sys.Quiet(false)
	s.log.Noticef("Corosync Cluster Engine %s has taken over from the previous process: corosync-go %s", version.Upstream(), version.String())
	s.settling = true
	s.report(keyServices, servicesUpgrading)
	s.replaced(fmt.Sprintf("done: process %d, version %s", os.Getpid(), version.String()))
	go before.follow(s) // ends with the old process
	return nil
}

const (
	// garbageRest is how long a new process collects no garbage: messages that have waited come first.
	garbageRest  = 100 * time.Millisecond
	lockPatience = 10 * time.Second
	lockInterval = time.Millisecond
)

// follow does what has to wait until the old process is gone. It runs beside the loop.
func (p *predecessor) follow(s *server) {
	lock, err := lockFile(s.lockFile)
	for end := time.Now().Add(lockPatience); errors.Is(err, errLocked) && time.Now().Before(end); {
		time.Sleep(lockInterval)
		lock, err = lockFile(s.lockFile)
	}
	if err != nil {
		s.log.Errorf("%s: %v", s.lockFile, err)
	}
	s.lock.Store(lock)
	p.line.SetDeadline(time.Now().Add(lockPatience))
	_, _, _ = p.line.Receive() // its end
	p.line.Close()
	s.offload(upgrade.DieWithParent, func() {
		s.node.LookAgain()
		s.upgradeServices(func() {
			s.settling = false
			if s.queued != "" {
				s.replace(s.queued)
			}
		})
	})
}
