package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/handover"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/node"
)

// lineEnv tells a program that it is to take the place of the daemon at the other end of a descriptor.
const lineEnv = "COROSYNC_GO_TAKEOVER_FD"

// predecessor is the daemon whose place this process takes. See replace_linux.go.
type predecessor struct{ line line }

// succeeding returns the daemon to take over from; nil if there is none. It is called once, before anything else is started.
func succeeding() *predecessor {
	v := os.Getenv(lineEnv)
	if v == "" {
		return nil
	}
	_ = os.Unsetenv(lineEnv)
	fd, err := strconv.Atoi(v)
	if err != nil || fd < 3 {
		return nil
	}
	if t, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE); err != nil || t != unix.SOCK_SEQPACKET {
		return nil
	}
	unix.CloseOnExec(fd)
	return &predecessor{line{fd}}
}

// takeOver is start for a process that gets a running node.
func takeOver(from *predecessor, stderr io.Writer) int {
	sys := logsys.New(logsys.Options{Stderr: stderr})
	refuse := func(err error) int {
		from.refuse(err)
		sys.Close(closeWait)
		return exitFatal
	}
	state, err := from.line.receiveState()
	if err != nil {
		return refuse(err)
	}
	var lockFile string
	state.Value("lock", &lockFile)
	cfg, db, err := node.Settings(state, config.OS{})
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
	code := serve(sys, db, cfg, lockFile, nil, from)
	if !from.done() {
		return refuse(fmt.Errorf("the new daemon has ended with status %d; its log says why", code))
	}
	return leave(sys, code)
}

// refuse tells the old daemon to go on.
func (p *predecessor) refuse(err error) {
	if p.line.fd >= 0 {
		_ = p.line.send(lineError, err.Error()) // or it is dead
	}
}

func (p *predecessor) done() bool { return p.line.fd < 0 }

// node asks for the node, and waits until it comes.
func (p *predecessor) node() (*handover.State, error) {
	if err := p.line.send(lineReady, ""); err != nil {
		return nil, err
	}
	return p.line.receiveState()
}

var errAborted = errors.New("the old daemon goes on")

// take says that the node is restored, and waits until it may run.
func (p *predecessor) take() error {
	if err := p.line.send(lineTaken, ""); err != nil {
		return err
	}
	switch kind, _, _, err := p.line.receive(-1); {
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
	s.node.Hand(state)
	s.services.Hand(state)
	if state.Err() != nil {
		return state.Err()
	}
	if err := from.take(); err != nil {
		return err
	}
	time.AfterFunc(garbageRest, func() { debug.SetGCPercent(s.gcPercent) })
	s.sys.Quiet(false)
	s.log.Noticef("Corosync Cluster Engine %s (commit %s) has taken the place of the process before", version, source())
	s.replaced(fmt.Sprintf("done: process %d, version %s, commit %s", os.Getpid(), version, source()))
	before := &predecessor{from.line}
	from.line.fd = -1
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
	_, _, _, _ = p.line.receive(lockPatience) // its end
	unix.Close(p.line.fd)
	_ = s.loop.Post(func() {
		s.lock = lock
		s.node.LookAgain()
	})
}
