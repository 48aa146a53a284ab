package component

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
	"github.com/corosync-go/corosync/daemon/internal/process/fips"
	"github.com/corosync-go/corosync/daemon/internal/process/sched"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// process is a running program.
type process struct {
	Program string `handover:"Program"`
	Version string `handover:"Version"`
	PID     int    `handover:"PID"`
	Ready   bool   `handover:"Ready"`
	Ending  bool   `handover:"Ending"`

	// Service is one more than the number by which clients of 1.x ask for it; 0 if they do not.
	Service int `handover:"Service"`
	// Answer is the last one of a quorum provider.
	Answer []byte `handover:"Answer"`

	fd      int           `handover:"fd"`      // pidfd
	notice  int           `handover:"notice"`  // datagram socket for what it says
	clients int           `handover:"clients"` // socket by which it gets clients of 1.x, or questions about the quorum
	since   clock.Instant `handover:"since"`
	watch   []*loop.Watch `handover:"-"`

	// Watchdog is the timeout of the last X_WATCHDOG; 0 if disarmed. HandsOver is set by the first one.
	Watchdog     time.Duration `handover:"Watchdog,optional"`
	HandsOver    bool          `handover:"HandsOver,optional"`
	Unresponsive bool          `handover:"Unresponsive,optional"`
	// Problem is the last X_STATUS.
	Problem string `handover:"Problem,optional"`
	// Killed is set once it has been sent SIGKILL.
	Killed bool `handover:"Killed,optional"`
	// Durable is the option of that name when it was started.
	Durable string `handover:"Durable,optional"`
	// Stats is the last X_STATS.
	Stats map[string]uint64 `handover:"Stats,optional"`
	// Logged is the offset up to which its standard error has been logged.
	Logged int64 `handover:"Logged,optional"`

	output  int      `handover:"-"` // its standard error
	tailing runTimer `handover:"-"`

	failure     string        `handover:"-"` // the last error that it reported
	silence     runTimer      `handover:"-"` // since the last X_WATCHDOG
	loading     runTimer      `handover:"-"` // of a replacement: since its start or its last X_EXTEND
	stopping    runTimer      `handover:"-"` // since SIGTERM
	dying       runTimer      `handover:"-"` // since SIGKILL
	stopTimeout time.Duration `handover:"-"`
}

// amfFile is an environment variable of openais, for one of its services.
const amfFile = "COROSYNC_AMF_CONFIG_FILE"

// Launcher is the name under which the daemon's own program is started to become another one.
const Launcher = "corosync-component"

// dataServices have no leases, and may have a heap whose garbage collection takes seconds.
var dataServices = []string{ipcmsg.KVService, "openais_ckpt", "openais_evt", "openais_msg"}

// Launch turns this process into an ordinary one and then into the program args[1]. It returns an exit
// status if that fails.
//
// Threads of the daemon have real-time priority, and a new process has that of the thread that starts
// it. Go cannot change this between fork and exec. The runner stays real-time, because in corosync 1.x its services were
// a part of the daemon. It gets the lowest such priority, so that a busy service cannot delay the token. The services that
// store data get none.
func Launch(args []string) int {
	if len(args) < 2 {
		return 2
	}
	runtime.LockOSThread() // the nice value belongs to the thread that calls exec
	if filepath.Base(args[1]) == servicefile.Runner && !slices.Contains(dataServices, os.Getenv("COROSYNC_COMPONENT")) {
		_ = sched.Set(min(sched.Current(), sched.Lowest))
	} else {
		_ = sched.Set(sched.Normal)
		_ = unix.Setpriority(unix.PRIO_PROCESS, 0, 0)
	}
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("0"), 0)
	err := unix.Exec(args[1], args[1:], os.Environ())
	fmt.Fprintf(os.Stderr, "%s: %v\n", args[1], err)
	return 1
}

// listen opens the socket of a service. Clients find it by name; see libcorosync-go/component.
func listen(name string) (int, error) {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, os.NewSyscallError("socket", err)
	}
	const backlog = 128
	if err = unix.Bind(fd, &unix.SockaddrUnix{Name: "@corosync-component-" + name}); err == nil {
		err = unix.Listen(fd, backlog)
	}
	if err != nil {
		unix.Close(fd)
		return -1, fmt.Errorf("socket of %s: %w", name, err)
	}
	return fd, nil
}

// hear opens a socket for what a process says, with an address that nobody else has.
func hear() (fd int, address string, err error) {
	if fd, err = unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0); err != nil {
		return -1, "", os.NewSyscallError("socket", err)
	}
	err = errors.Join(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PASSCRED, 1), unix.Bind(fd, &unix.SockaddrUnix{}))
	var sa unix.Sockaddr
	if err == nil {
		sa, err = unix.Getsockname(fd)
	}
	if err != nil {
		unix.Close(fd)
		return -1, "", err
	}
	return fd, sa.(*unix.SockaddrUnix).Name, nil
}

// start starts a program off the loop, and then calls then on it.
func (s *Supervisor) start(c *component, program string, then func(*process, error)) {
	p := &process{Program: program, Durable: s.configuredDurability(c), fd: -1, notice: -1, clients: -1, output: -1}
	var err error
	s.busy++
	s.cfg.Offload(func() { err = p.start(c.Name, c.door, s.cfg.StateDir) }, func() {
		s.busy--
		if err == nil {
			p.since = s.cfg.Loop.Now()
			err = s.follow(c, p)
		}
		if err != nil {
			p.close()
			then(nil, err)
			return
		}
		then(p, nil)
	})
}

func (p *process) start(name string, door int, stateDir string) error {
	notice, address, err := hear()
	if err != nil {
		return err
	}
	p.notice = notice
	// The child gets a duplicate, and os.File would close the original.
	fd, err := unix.FcntlInt(uintptr(door), unix.F_DUPFD_CLOEXEC, 3)
	if err != nil {
		return os.NewSyscallError("dup", err)
	}
	f := os.NewFile(uintptr(fd), "listener")
	defer f.Close()
	pair, err := clientSockets()
	if err != nil {
		return err
	}
	p.clients = pair[0]
	theirs := os.NewFile(uintptr(pair[1]), "clients")
	defer theirs.Close()
	stderr, err := p.openOutput()
	if err != nil {
		return err
	}
	defer stderr.Close()
	program, file := p.Program, ""
	if filepath.Ext(program) == plugins {
		program, file = runner(), program
	}
	cmd := &exec.Cmd{
		Path: "/proc/self/exe", Args: []string{Launcher, program}, Dir: "/", Stdout: stdout, Stderr: stderr,
		Env: []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "COROSYNC_COMPONENT=" + name, "COROSYNC_COMPONENT_FILE=" + file,
			"COROSYNC_COMPONENT_LISTEN=3", "COROSYNC_COMPONENT_CLIENTS=4", "NOTIFY_SOCKET=" + address,
			amfFile + "=" + os.Getenv(amfFile), "STATE_DIRECTORY=" + stateDir},
		ExtraFiles:  []*os.File{f, theirs},
		SysProcAttr: &syscall.SysProcAttr{Setsid: true, PidFD: &p.fd},
	}
	// Other executables may have been built without support for FIPS mode.
	if mode, base := fips.Setting(), filepath.Base(program); mode != "" && (base == servicefile.Runner || base == servicefile.Fencer) {
		cmd.Env = append(cmd.Env, "GODEBUG="+mode)
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	p.PID = cmd.Process.Pid
	if p.fd < 0 {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		return errors.New("this kernel does not support pidfd")
	}
	return cmd.Process.Release()
}

func (p *process) close() {
	p.silence.stop()
	p.loading.stop()
	p.stopping.stop()
	p.dying.stop()
	p.tailing.stop()
	for _, w := range p.watch {
		w.Remove()
	}
	for _, fd := range []int{p.fd, p.notice, p.clients, p.output} {
		if fd >= 0 {
			unix.Close(fd)
		}
	}
	p.watch, p.fd, p.notice, p.clients, p.output = nil, -1, -1, -1, -1
}

// follow has the loop look at what a process says, and at its end.
func (s *Supervisor) follow(c *component, p *process) error {
	says, err := s.cfg.Loop.Watch(p.notice, loop.Readable, loop.Low, func(uint32) { s.said(c, p) })
	if err != nil {
		return err
	}
	p.watch = append(p.watch, says)
	ends, err := s.cfg.Loop.Watch(p.fd, loop.Readable, loop.Low, func(uint32) {
		s.said(c, p)
		s.logOutput(c, p, true)
		how := p.fate()
		p.close()
		s.ended(c, p, how)
		s.checkDrained()
	})
	if err != nil {
		return err
	}
	p.watch = append(p.watch, ends)
	p.tailing.start(s.cfg.Loop, 0, outputInterval, func() { s.logOutput(c, p, false) })
	s.armWatchdog(c, p) // after a live upgrade
	if c.Name == s.cfg.Provider {
		return s.converse(c, p)
	}
	return nil
}

// maxNotices bounds the datagrams that are read at once, so that a flood cannot stall the loop. It exceeds the usual
// capacity of the socket.
const maxNotices = 1024

// said reads the notices of a process (sd_notify).
func (s *Supervisor) said(c *component, p *process) {
	var buf [4096]byte
	oob := make([]byte, unix.CmsgSpace(unix.SizeofUcred))
	for range maxNotices {
		n, oobn, _, _, err := unix.Recvmsg(p.notice, buf[:], oob, unix.MSG_DONTWAIT)
		if err != nil {
			return
		}
		if !from(oob[:oobn], p.PID) {
			continue
		}
		ready := false
		for line := range strings.Lines(string(buf[:n])) {
			key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
			switch key {
			case "READY":
				ready = value == "1"
			case "X_VERSION":
				p.Version = strings.ToValidUTF8(value, "?")
			case "X_ERROR":
				p.failure = printable(value)
			case "X_ABORT":
				if p.Ending {
					s.aborted(c, p, printable(value))
				}
			case "X_WATCHDOG":
				if timeout, ok := milliseconds(value); ok {
					s.keepAlive(c, p, timeout)
				}
			case "X_EXTEND":
				if by, ok := milliseconds(value); ok {
					p.extend(by)
					s.awaitReady(c, p)
				}
			case "X_WARNING":
				s.cfg.Log.Warningf("service %s: %s", c.Name, printable(ipcmsg.WithoutAgentOutput(value)))
			case "X_NOTICE":
				s.cfg.Log.Noticef("service %s: %s", c.Name, printable(value))
			case "X_STATUS":
				p.Problem = printable(ipcmsg.WithoutAgentOutput(value))
				s.publishProblem(c)
			case "X_STATS":
				p.Stats = parseStats(value)
			case "X_SERVICE_1X":
				if n, err := strconv.Atoi(value); err == nil && n >= 0 {
					p.Service = n + 1
				}
			}
		}
		if ready && !p.Ready && !p.Ending {
			p.Ready = true
			s.ready(c, p)
		}
	}
}

// printable makes the text of a process safe for logs and terminals.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, text)
}

// plugins is how the names of plug-ins of corosync 1.x end. They are no programs, and have one around them.
const plugins = servicefile.PluginSuffix

// runner is that program. It is installed beside the daemon.
func runner() string { return servicefile.Own().Path(servicefile.Runner) }

// Pass gives a client of 1.x to the service that it has asked for. It reports whether there is one. hello
// describes the client.
func (s *Supervisor) Pass(service int, hello []byte, fd int) bool {
	for _, c := range s.list {
		if p := c.current; p != nil && p.Ready && !p.Killed && p.Service == service+1 {
			if r := c.replacing; r != nil && r.parking {
				parked := r.park(hello, fd)
				if parked && len(r.parked) == maxParked {
					s.cfg.Log.Warningf("service %s: the limit of %d new clients that wait for its live upgrade is reached; refusing more", c.Name, maxParked)
				}
				return parked
			}
			return p.pass(hello, fd)
		}
	}
	return false
}

// pass sends a client to the process. A service that does not take its clients loses them.
func (p *process) pass(hello []byte, fd int) bool {
	return unix.Sendmsg(p.clients, hello, unix.UnixRights(fd), nil, unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL) == nil
}

// from says whether a message came from a process.
func from(oob []byte, pid int) bool {
	list, err := unix.ParseSocketControlMessage(oob)
	if err != nil || len(list) == 0 {
		return false
	}
	cred, err := unix.ParseUnixCredentials(&list[0])
	return err == nil && int(cred.Pid) == pid
}

// fate tells how a process has ended. Only its parent can know that.
func (p *process) fate() string {
	var status unix.WaitStatus
	if pid, err := unix.Wait4(p.PID, &status, unix.WNOHANG, nil); err != nil || pid != p.PID {
		return "exit status unknown"
	}
	if status.Signaled() {
		return "signal: " + status.Signal().String()
	}
	return fmt.Sprintf("exit status %d", status.ExitStatus())
}

func (p *process) kill() {
	if p.fd >= 0 {
		_ = unix.PidfdSendSignal(p.fd, unix.SIGKILL, nil, 0)
	}
}
