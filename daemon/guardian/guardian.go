package guardian

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/net/machine"
)

// Name is the name of the guardian's process, and its argv[0]. "killall corosync" and "pkill corosync" do not find it: they would
// kill the messenger as well.
const Name = "totem-guardian"

// lockEnv passes the path of the pid file. As an argument, it would make "pkill -f corosync" match.
const lockEnv = "TOTEM_GUARDIAN_LOCK"

// restartPause is the time until a guardian that has been killed is started again.
const restartPause = time.Second

// Logger is the part of logsys.Logger that is needed.
type Logger interface {
	Warningf(format string, args ...any)
}

// Guardian is the daemon's end. It implements net.Guardian. A nil one keeps nothing.
type Guardian struct {
	log    Logger
	lock   string
	self   *os.File // pidfd of this process
	memory *memory
	last   []byte
	failed bool // to write has failed, and that was told

	stopped context.Context
	stop    context.CancelFunc
	exited  chan struct{}
}

var _ net.Guardian = (*Guardian)(nil)

// Start starts the guardian of this process. lock is the pid file, absolute, which this process has locked.
//
// The guardian inherits the priority of this process.
func Start(lock string, log Logger) (*Guardian, error) {
	fd, err := unix.PidfdOpen(os.Getpid(), 0)
	if err != nil {
		return nil, fmt.Errorf("open a pidfd: %w", err)
	}
	g := &Guardian{log: log, lock: lock, self: os.NewFile(uintptr(fd), "pidfd")}
	if g.memory, err = newMemory(); err != nil {
		g.self.Close()
		return nil, err
	}
	cmd, err := g.start()
	if err != nil {
		g.self.Close()
		g.memory.close()
		return nil, err
	}
	g.stopped, g.stop = context.WithCancel(context.Background())
	g.exited = make(chan struct{})
	go g.watch(cmd)
	return g, nil
}

// start starts the process.
func (g *Guardian) start() (*exec.Cmd, error) {
	cmd := &exec.Cmd{
		Path: "/proc/self/exe", Args: []string{Name}, Dir: "/",
		// Neither the place of systemd's socket nor anything else is its business. Its output goes to /dev/null.
		Env: []string{"GOMAXPROCS=1", "GOGC=off", lockEnv + "=" + g.lock},
		// These become descriptors 3 and 4.
		ExtraFiles: []*os.File{g.self, g.memory.file},
		// A signal for the daemon's process group, as ctrl-C on a terminal, is not for the guardian.
		SysProcAttr: &syscall.SysProcAttr{Setsid: true},
	}
	return cmd, cmd.Start()
}

// watch starts the guardian again when somebody has killed it. It ends with the process.
func (g *Guardian) watch(cmd *exec.Cmd) {
	defer close(g.exited)
	for {
		process := cmd.Process
		release := context.AfterFunc(g.stopped, func() { _ = process.Kill() })
		err := cmd.Wait()
		if !release() {
			return
		}
		g.log.Warningf("The crash notifier (totem-guardian) exited (%v); restarting it.", err)
		for {
			select {
			case <-g.stopped.Done():
				return
			case <-time.After(restartPause):
			}
			if cmd, err = g.start(); err == nil {
				break
			}
		}
	}
}

// Stop terminates the guardian, for a process that continues but is no longer the daemon.
func (g *Guardian) Stop() {
	if g != nil {
		g.stop()
		<-g.exited
	}
}

// Keep implements net.Guardian.
func (g *Guardian) Keep(datagrams [][]byte, ways []net.Way) {
	if g == nil {
		return
	}
	var content []byte
	if len(datagrams) > 0 && len(ways) > 0 {
		content = encode(datagrams, ways)
	}
	if bytes.Equal(content, g.last) {
		return
	}
	err := g.memory.write(content)
	if err != nil {
		// What was kept before is out of date.
		err = errors.Join(err, g.memory.write(nil))
		content = nil
		if !g.failed {
			g.log.Warningf("Crash notification is unavailable; other nodes will detect a crash of this daemon only by timeout: %v", err)
		}
	}
	g.failed, g.last = err != nil, content
}

// Speak does at once what the guardian would do after the death of this process, which must be certain: a panic that is going
// on. To write down what has happened may take seconds.
func (g *Guardian) Speak() {
	if g == nil {
		return
	}
	_ = g.memory.speak() // who does not hear it waits for the token
	g.Keep(nil, nil)
}

// copies is how often each datagram is sent. One node that hears it tells all others, so one loss is made up for where there are
// more than two. They leave at once: behind the next ring, which may form within a millisecond, the LEAVE would be news again and
// break it.
const copies = 2

// speak sends what is kept.
func (m *memory) speak() error {
	content, err := m.read()
	if content == nil || err != nil {
		return err
	}
	datagrams, ways, err := decode(content)
	if err != nil {
		return err
	}
	for range copies {
		err = machine.Transmit(datagrams, ways)
	}
	return err
}
