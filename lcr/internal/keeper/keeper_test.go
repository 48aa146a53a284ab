package keeper

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

const timeout = 20 * time.Second

// fifo is held open by every process of a tree, so its end of file shows that all have exited.
type fifo struct {
	t    *testing.T
	path string
	r, w *os.File
}

func newFIFO(t *testing.T) *fifo {
	t.Helper()
	f := &fifo{t: t, path: filepath.Join(t.TempDir(), "fifo")}
	err := unix.Mkfifo(f.path, 0o600)
	if err == nil {
		f.r, err = os.OpenFile(f.path, os.O_RDONLY|unix.O_NONBLOCK, 0)
	}
	if err == nil {
		f.w, err = os.OpenFile(f.path, os.O_WRONLY, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.r.Close() })
	return f
}

func (f *fifo) shell(script string) *exec.Cmd {
	cmd := exec.Command("/bin/sh", "-c", `exec >"$FIFO"; `+script)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "FIFO=" + f.path}
	return cmd
}

func (f *fifo) awaitStart() {
	f.t.Helper()
	_ = f.r.SetReadDeadline(time.Now().Add(timeout))
	if _, err := bufio.NewReader(f.r).ReadString('\n'); err != nil {
		f.t.Fatal(err)
	}
	_ = f.w.Close()
}

func (f *fifo) allExited(within time.Duration) bool {
	_ = f.r.SetReadDeadline(time.Now().Add(within))
	_, err := f.r.Read(make([]byte, 1))
	return errors.Is(err, io.EOF)
}

// daemonize leaves a background child, an orphan in another session, and a process that keeps forking.
const daemonize = `sleep 60 & (setsid sleep 60 &); (for i in $(seq 2000); do (sleep 1 &); sleep 0.01; done) & echo started`

func startKeeper(t *testing.T, cmd *exec.Cmd) (k *Keeper, failed chan int, lost chan error) {
	t.Helper()
	failed, lost = make(chan int, 1), make(chan error, 1)
	k, err := Start(Options{
		Name: t.Name(), Command: cmd, Deadline: hostio.LeaseUnlimited,
		Failed: func(status int) { failed <- status }, Lost: func(err error) { lost <- err },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(k.Kill)
	return k, failed, lost
}

func TestKillEndsTheTree(t *testing.T) {
	f := newFIFO(t)
	k, _, lost := startKeeper(t, f.shell(daemonize))
	f.awaitStart()
	if f.allExited(50 * time.Millisecond) {
		t.Fatal("the tree has not outlived its command")
	}
	k.Kill()
	k.Wait()
	if !f.allExited(100*time.Millisecond) || len(lost) > 0 {
		t.Errorf("a process has survived, or the kill was reported as a loss (%d)", len(lost))
	}
}

func TestDeadlineEndsTheTree(t *testing.T) {
	f := newFIFO(t)
	k, _, lost := startKeeper(t, f.shell(daemonize))
	f.awaitStart()
	deadline := hostio.LeaseNow() + 200*time.Millisecond
	k.Extend(deadline)
	if !f.allExited(timeout) || hostio.LeaseNow() < deadline {
		t.Fatalf("the tree has survived, or was killed early: %v after the deadline", hostio.LeaseNow()-deadline)
	}
	t.Log(<-lost)
}

func TestAdoptedProcessIsKilledWithItsChildren(t *testing.T) {
	f := newFIFO(t)
	cmd := f.shell(`setsid sleep 60 & echo started; wait`)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Wait() }()
	f.awaitStart()
	if got := scanChildren(cmd.Process.Pid); len(got) != 1 || !slices.Equal(got, children(cmd.Process.Pid)) {
		t.Errorf("the two ways to list children differ: %v", got)
	}
	pidfd, err := unix.PidfdOpen(cmd.Process.Pid, 0)
	if err != nil {
		t.Fatal(err)
	}
	k, _, _ := startKeeper(t, nil)
	k.Adopt(cmd.Process.Pid, pidfd)
	k.Kill()
	k.Wait()
	if !f.allExited(100 * time.Millisecond) {
		t.Error("a process has survived")
	}
}

func TestFailureIsReported(t *testing.T) {
	_, failed, _ := startKeeper(t, exec.Command("/bin/sh", "-c", "exit 3"))
	if status := <-failed; status != 3 {
		t.Errorf("status %d, want 3", status)
	}
}

func TestKilledKeeperEndsTheProcessGroup(t *testing.T) {
	f := newFIFO(t)
	// The pause lets the keeper report the group first.
	_, _, lost := startKeeper(t, f.shell(`sleep 60 & echo started; sleep 0.2; kill -KILL $PPID; wait`))
	f.awaitStart()
	t.Log(<-lost)
	if !f.allExited(timeout) {
		t.Error("a process has survived")
	}
}
