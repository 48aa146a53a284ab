package guardian

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	stdnet "net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/tests/await"
)

// The test program is a guardian when its daemon starts it so, and that daemon when a test does.
func TestMain(m *testing.M) {
	switch {
	case IsGuardian(os.Args):
		os.Exit(Run(os.Args))
	case os.Args[0] == "daemon":
		os.Exit(daemon(os.Args[1], os.Args[2]))
	}
	os.Exit(m.Run())
}

// stderr is a logger.
type stderr struct{}

func (stderr) Warningf(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }

// daemon has a guardian that says "bye" to an address. It does what it reads, and confirms each line with the pid of its guardian.
func daemon(lock, to string) int {
	if err := lockFile(lock); err != nil {
		fmt.Println(err)
		return 1
	}
	g, err := Start(lock, stderr{})
	if err != nil {
		fmt.Println(err)
		return 1
	}
	lo := netip.MustParseAddr("127.0.0.1")
	in := bufio.NewScanner(os.Stdin)
	for in.Scan() {
		switch in.Text() {
		case "keep":
			g.Keep([][]byte{[]byte("bye")}, []net.Way{{From: lo, To: netip.MustParseAddrPort(to)}})
		case "take back":
			g.Keep(nil, nil)
		case "speak":
			g.Speak()
		case "exit":
			return 0
		case "panic":
			panic("as told")
		}
		children, _ := filepath.Glob("/proc/self/task/*/children")
		var pids []byte
		for _, c := range children {
			b, _ := os.ReadFile(c)
			pids = append(pids, b...)
		}
		fmt.Printf("%s\n", bytes.TrimSpace(pids))
	}
	return 0
}

func lockFile(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	// It stays open: closing any descriptor of the file would end the lock.
	held = append(held, f)
	return unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
}

var held []*os.File

// rig is a daemon with a guardian, and who hears that one.
type rig struct {
	t    *testing.T
	ear  *stdnet.UDPConn
	cmd  *exec.Cmd
	in   io.Writer
	out  *bufio.Reader
	log  bytes.Buffer
	lock string
}

func start(t *testing.T) *rig {
	if fd, err := unix.PidfdOpen(os.Getpid(), 0); err != nil {
		t.Skipf("skip: the kernel has no pidfd: %v", err)
	} else {
		unix.Close(fd)
	}
	ear, err := stdnet.ListenUDP("udp4", &stdnet.UDPAddr{IP: stdnet.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{t: t, ear: ear, lock: filepath.Join(t.TempDir(), "pid")}
	r.cmd = &exec.Cmd{Path: "/proc/self/exe", Args: []string{"daemon", r.lock, ear.LocalAddr().String()}, Stderr: &r.log}
	if r.in, err = r.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	out, err := r.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	r.out = bufio.NewReader(out)
	if err := r.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = r.cmd.Process.Kill()
		_ = r.cmd.Wait()
		ear.Close()
	})
	return r
}

// do makes the daemon do something, and returns the pid of its guardian, 0 if there is none.
func (r *rig) do(what string) int {
	r.t.Helper()
	if _, err := fmt.Fprintln(r.in, what); err != nil {
		r.t.Fatal(err)
	}
	line, err := r.out.ReadString('\n')
	if err != nil {
		r.t.Fatalf("%s: %v %s", what, err, r.log.String())
	}
	pid, _ := strconv.Atoi(strings.TrimSpace(line))
	return pid
}

// end tells the daemon to end in some way, and waits for that.
func (r *rig) end(what string) {
	r.t.Helper()
	if _, err := fmt.Fprintln(r.in, what); err != nil {
		r.t.Fatal(err)
	}
	_ = r.cmd.Wait()
}

func (r *rig) kill() {
	_ = r.cmd.Process.Kill()
	_ = r.cmd.Wait()
}

// hears waits until the guardian has ended, and compares what it has said by then.
func (r *rig) hears(guardian int, want int) {
	r.t.Helper()
	fd, err := unix.PidfdOpen(guardian, 0)
	if err == nil {
		defer unix.Close(fd)
		n, err := poll(fd, 10_000)
		for err == unix.EINTR {
			n, err = poll(fd, 10_000)
		}
		if n != 1 {
			r.t.Fatalf("the guardian does not end: %v", err)
		}
	}
	r.said(want)
}

func poll(fd, ms int) (int, error) {
	return unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, ms)
}

// said compares what was heard since the last call.
func (r *rig) said(want int) {
	r.t.Helper()
	conn, err := r.ear.SyscallConn()
	if err != nil {
		r.t.Fatal(err)
	}
	got := 0
	for buf := make([]byte, 100); ; got++ {
		// Datagrams on the loopback are there when they have been sent. A short deadline could pass before the read.
		n := -1
		if err := conn.Control(func(fd uintptr) { n, _ = unix.Read(int(fd), buf) }); err != nil {
			r.t.Fatal(err)
		}
		if n < 0 {
			break
		}
		if string(buf[:n]) != "bye" {
			r.t.Errorf("heard %q", buf[:n])
		}
	}
	if got != want {
		r.t.Errorf("heard %d times, wanted %d", got, want)
	}
}

func TestSpeaksOfADeath(t *testing.T) {
	for _, how := range []string{"kill", "exit", "panic"} {
		t.Run(how, func(t *testing.T) {
			r := start(t)
			g := r.do("keep")
			r.said(0)
			if how == "kill" {
				r.kill()
			} else {
				r.end(how)
			}
			r.hears(g, copies)
		})
	}
}

func TestSilent(t *testing.T) {
	t.Run("nothing kept", func(t *testing.T) {
		r := start(t)
		g := r.do("")
		r.kill()
		r.hears(g, 0)
	})
	t.Run("taken back", func(t *testing.T) {
		r := start(t)
		r.do("keep")
		g := r.do("take back")
		r.kill()
		r.hears(g, 0)
	})
	t.Run("said already", func(t *testing.T) {
		r := start(t)
		r.do("keep")
		g := r.do("speak")
		r.said(copies)
		r.end("panic")
		r.hears(g, 0)
	})
	t.Run("the next daemon has started", func(t *testing.T) {
		r := start(t)
		g := r.do("keep")
		// The guardian sleeps through the change.
		if err := unix.Kill(g, unix.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		await.Eventually(t, 10*time.Second, await.Stopped(g))
		r.kill()
		if err := lockFile(r.lock); err != nil {
			t.Fatal(err)
		}
		if err := unix.Kill(g, unix.SIGCONT); err != nil {
			t.Fatal(err)
		}
		r.hears(g, 0)
	})
}

// Signals for the daemon, its group or its service do not end the guardian, and a stopped daemon is not dead.
func TestOnlyDeathCounts(t *testing.T) {
	r := start(t)
	g := r.do("keep")
	// One that is killed before it is deaf to signals is started again.
	await.Eventually(t, 10*time.Second, await.True("the guardian has its name", func() bool {
		name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", g))
		return strings.TrimSpace(string(name)) == Name
	}))
	for _, s := range []unix.Signal{unix.SIGTERM, unix.SIGINT, unix.SIGHUP, unix.SIGQUIT, unix.SIGUSR1, unix.SIGUSR2, unix.SIGPIPE} {
		if err := unix.Kill(g, s); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.cmd.Process.Signal(unix.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	time.Sleep(100 * time.Millisecond) // nothing is to happen
	r.said(0)
	if err := r.cmd.Process.Signal(unix.SIGCONT); err != nil {
		t.Fatal(err)
	}
	if again := r.do(""); again != g {
		t.Fatalf("the guardian was %d and is %d", g, again)
	}
	r.kill()
	r.hears(g, copies)
}

// Who kills the guardian gets another one, which knows what the first one knew.
func TestStartsAgain(t *testing.T) {
	r := start(t)
	g := r.do("keep")
	if err := unix.Kill(g, unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	next := 0
	await.Eventually(t, 10*time.Second, await.True("a new guardian", func() bool {
		next = r.do("")
		return next != 0 && next != g
	}))
	r.said(0)
	r.kill()
	r.hears(next, copies)
	if !strings.Contains(r.log.String(), "; restarting it.") {
		t.Errorf("log: %s", r.log.String())
	}
}
