//go:build cluster

package contracts

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const (
	timeout = 30 * time.Second
	// roleEnv is set for the half of a test that runs inside a node.
	roleEnv    = "COROSYNC_CONTRACT_ROLE"
	stepPrefix = "step "
	runner     = "libcorosync-go/cmd/corosync-plugin"
)

func TestMain(m *testing.M) {
	if role() != "" {
		os.Exit(m.Run())
	}
	os.Exit(netns.Stage(func() int {
		if ok, _ := netns.Supported(); ok {
			if err := netns.ProvideTools("corosync-quorumtool"); err != nil {
				fmt.Fprintln(os.Stderr, err)
				return 1
			}
		}
		return m.Run()
	}))
}

func role() string { return os.Getenv(roleEnv) }

// cluster is the outer half of a test.
type cluster struct {
	*netns.Cluster
	t        *testing.T
	cfgtool  string
	services []string
}

func newCluster(t *testing.T, nodes int, services ...string) cluster {
	t.Parallel()
	c := cluster{t: t, services: services, cfgtool: netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")}
	c.Cluster = netns.New(t, netns.Options{Nodes: nodes, Daemon: netns.GoDaemon(t)})
	c.Start()
	c.WaitRing(timeout)
	for _, name := range services {
		for _, n := range c.Nodes {
			n.Exec(c.cfgtool, "--load", "openais_"+name, netns.BuildGo(t, runner))
		}
	}
	return c
}

// stopServices pauses the service processes of node 1, and continueServices resumes them.
func (c cluster) stopServices() {
	await.Eventually(c.t, timeout, await.Stopped(c.signalServices(syscall.SIGSTOP)...))
}

func (c cluster) continueServices() { c.signalServices(syscall.SIGCONT) }

func (c cluster) signalServices(signal syscall.Signal) (pids []int) {
	for _, name := range c.services {
		pids = append(pids, c.Node(1).ServicePIDs("openais_"+name)...)
	}
	for _, pid := range pids {
		check(c.t, syscall.Kill(pid, signal))
	}
	return pids
}

// isolate cuts node 1 off.
func (c cluster) isolate() {
	c.Partition([]int{1}, []int{2, 3})
	c.WaitQuorate(timeout, false, 1)
	c.WaitRing(timeout, 2, 3)
}

func (c cluster) heal() {
	c.Heal()
	c.WaitRing(timeout)
}

// actor is a client process in a node.
type actor struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Scanner
	log strings.Builder
}

// act runs the current test inside a node, in a role.
func (c cluster) act(node int, role string) *actor {
	self, err := os.Executable()
	check(c.t, err)
	test, _, _ := strings.Cut(c.t.Name(), "/")
	cmd := c.Node(node).Command(self, "-test.run=^"+test+"$", "-test.timeout=2m")
	cmd.Env = append(cmd.Env, roleEnv+"="+role)
	return c.start(cmd)
}

func (c cluster) start(cmd *exec.Cmd) *actor {
	in, err := cmd.StdinPipe()
	check(c.t, err)
	out, err := cmd.StdoutPipe()
	check(c.t, err)
	cmd.Stderr = cmd.Stdout
	check(c.t, cmd.Start())
	c.t.Cleanup(func() { _ = in.Close() }) // it exits at its next step, or with its node
	return &actor{t: c.t, cmd: cmd, in: in, out: bufio.NewScanner(out)}
}

// at waits until the actor has reached a step, calls do, and lets it continue.
func (a *actor) at(name string, do func()) {
	a.t.Helper()
	a.reach(name)
	do()
	a.resume()
}

func (a *actor) resume() {
	a.t.Helper()
	_, err := io.WriteString(a.in, "\n")
	check(a.t, err)
}

func (a *actor) reach(name string) {
	a.t.Helper()
	for a.out.Scan() {
		if a.out.Text() == stepPrefix+name {
			return
		}
		a.log.WriteString(a.out.Text() + "\n")
	}
	a.t.Fatalf("the client has exited before step %q (%v):\n%s", name, a.cmd.Wait(), &a.log)
}

// succeeds waits for the exit of the actor.
func (a *actor) succeeds() {
	a.t.Helper()
	for a.out.Scan() {
		a.log.WriteString(a.out.Text() + "\n")
	}
	if err := a.cmd.Wait(); err != nil {
		a.t.Fatalf("%v:\n%s", err, &a.log)
	}
}

// compile builds a C client with the libraries of this tree, and returns its command line.
func compile(t *testing.T, source, library string) []string {
	dir, program := netns.BuildLibraries(t), filepath.Join(t.TempDir(), "client")
	gcc := exec.Command("gcc", "-pthread", "-Wall", "-Wextra", "-Werror", "-I../../include", "-o", program, source, "-L"+dir, "-Wl,-rpath-link,"+dir, "-l"+library)
	if out, err := gcc.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return []string{"env", "LD_LIBRARY_PATH=" + dir, program}
}

// step is where the inner half waits for the outer one.
func step(t *testing.T, name string) {
	t.Helper()
	fmt.Println(stepPrefix + name)
	_, err := os.Stdin.Read(make([]byte, 1))
	check(t, err)
}

var check = harness.Must

func wantError(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("got %v, want %v", err, want)
	}
}

// must is for the setup of the inner half, where a panic shows the failing line.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func failure[T any](_ T, err error) error { return err }

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 3*timeout)
	t.Cleanup(cancel)
	return ctx
}

// eventually repeats f until it succeeds.
func eventually(t *testing.T, what string, f func() error) {
	t.Helper()
	if err := await.Poll(timeout, f); err != nil {
		t.Fatalf("%s: %v", what, err)
	}
}

func next[T any](t *testing.T, what string, c <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-c:
	case <-time.After(timeout):
		t.Fatalf("timed out waiting for %s", what)
	}
	return v
}
