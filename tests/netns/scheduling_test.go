//go:build system

package netns

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// realTimeCluster returns an encrypted knet cluster with real-time scheduling, not yet started.
func realTimeCluster(t *testing.T, nodes int) *Cluster {
	t.Helper()
	if out, err := exec.Command("chrt", "-r", "99", "true").CombinedOutput(); err != nil {
		t.Skipf("skip: no real-time priority: %s", out)
	}
	return New(t, Options{
		Nodes: nodes, Daemon: GoDaemon(t), Transport: Knet, System: []KV{{Key: "sched_rr", Value: "yes"}},
		Totem: []KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: strings.Repeat("k", 256)}},
	})
}

// startThrough makes n start its daemon through a command that ends in exec.
func startThrough(n *Node, command ...string) {
	n.Daemon.Path, n.Daemon.Args = command[0], slices.Concat(command[1:], []string{n.Daemon.Path, "-f"})
}

// withoutSyscalls is a command that hides the system calls from number first on.
func withoutSyscalls(t *testing.T, first int) []string {
	t.Helper()
	return []string{BuildC(t, "testdata/oldkernel.c"), strconv.Itoa(first)}
}

// wantPriority checks all threads of a process of n, whose ID is a shell expression.
func wantPriority(t *testing.T, n *Node, pid, priority string) {
	t.Helper()
	out := n.Exec("sh", "-c", "chrt -a -p "+pid)
	if threads := strings.Count(out, "priority: "); threads < 2 || strings.Count(out, "priority: "+priority+"\n") != threads {
		t.Fatalf("not all threads have priority %s:\n%s", priority, out)
	}
}

const daemonPIDExpr = "$(cat /run/corosync.pid)"

// The daemon is only as well protected from other real-time processes as its lowest thread.
func TestAllThreadsAreRealTime(t *testing.T) {
	t.Parallel()
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	kv := BuildGo(t, "libcorosync-go/component/example/kv")
	c := realTimeCluster(t, 1)
	c.UpAndFormed(patience)
	n := c.Node(1)
	wantPriority(t, n, daemonPIDExpr, "99")

	n.Exec(cfgtool, "--load", "kv", kv)
	wantPriority(t, n, "$(grep -lsx kv /proc/[0-9]*/comm | cut -d/ -f3)", "0")

	n.Exec(cfgtool, "--replace")
	n.Record(Load{Window: 1000}).WaitDelivered(20000, patience)
	wantPriority(t, n, daemonPIDExpr, "99")
}

// A new cgroup v1 has no real-time budget, so the daemon must leave it with all its threads.
func TestLeavesCgroupV1(t *testing.T) {
	t.Parallel()
	const root = "/sys/fs/cgroup/cpu"
	if _, err := os.Stat(root + "/cpu.rt_runtime_us"); err != nil {
		t.Skip("skip: no cgroup v1 with real-time group scheduling")
	}
	group, err := os.MkdirTemp(root, "corosync-test-")
	if err != nil {
		t.Skip("skip: cannot create a cgroup")
	}
	t.Cleanup(func() { _ = os.Remove(group) })
	c := realTimeCluster(t, 1)
	startThrough(c.Node(1), "/bin/sh", "-c", `echo $$ >"$0/cgroup.procs" && exec "$@"`, group)
	c.UpAndFormed(patience)
	wantPriority(t, c.Node(1), daemonPIDExpr, "99")
}

// Old kernels lack recent system calls, and the filter of an old systemd hides them.
func TestWithoutRecentSyscalls(t *testing.T) {
	t.Parallel()
	cmapctl := BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl")
	c := New(t, Options{Nodes: 3, Daemon: GoDaemon(t)})
	for i, first := range []int{unix.SYS_PIDFD_SEND_SIGNAL, unix.SYS_EPOLL_PWAIT2, unix.SYS_FUTEX_WAITV} {
		startThrough(c.Nodes[i], withoutSyscalls(t, first)...)
	}
	c.UpAndFormed(patience)
	for _, n := range c.Nodes {
		for _, protocol := range []string{"qb", "coroipc"} {
			if out := n.Exec("env", "COROSYNC_IPC="+protocol, cmapctl, "-g", "totem.version"); !strings.Contains(out, "= 2") {
				t.Errorf("%s over %s: %s", n.Name, protocol, out)
			}
		}
	}
}

// Daemons that are pinned to one CPU collect garbage all the time under load. The kernel kills one
// whose thread spins, and a stall of one token timeout changes the ring. Node 2 lacks epoll_pwait2.
// DURATION sets the duration.
func TestPinnedToOneCPU(t *testing.T) {
	t.Parallel()
	duration := harness.Duration(t, 10*time.Second)
	var allowed unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil {
		t.Fatal(err)
	}
	cpu := 0
	for !allowed.IsSet(cpu) {
		cpu++
	}
	cmapctl := BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl")
	c := realTimeCluster(t, 2)
	pinned := []string{"/usr/bin/env", "GOGC=1", "GODEBUG=gctrace=1", "prlimit", "--rttime=500000", "taskset", "-c", fmt.Sprint(cpu)}
	startThrough(c.Node(1), pinned...)
	startThrough(c.Node(2), append(pinned, withoutSyscalls(t, unix.SYS_EPOLL_PWAIT2)...)...)
	ring := c.UpAndFormed(patience)
	recorders := c.RecordAll(Load{Rate: 50, Size: "64:8000"})
	c.WaitGroup(patience)

	// Even with GOGC=1 the heap grows by 1 MB between collections. Each round allocates half of that.
	var script strings.Builder
	for i := range 500 {
		fmt.Fprintf(&script, "test.garbage str %0900d\n", i)
	}
	garbage := filepath.Join(c.Dir(), "garbage")
	if err := os.WriteFile(garbage, []byte(script.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	rounds := 0
	collections := func(n *Node) int { return strings.Count(n.Proc().Output(), " ms clock, ") }
	before := []int{collections(c.Node(1)), collections(c.Node(2))}
	for end := time.Now().Add(duration); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		rounds++
		for _, n := range c.Nodes {
			if out, err := n.Try(cmapctl, "-p", garbage); err != nil {
				t.Fatalf("%s: %v: %s", n.Name, err, out)
			}
		}
	}

	if after := c.WaitRing(patience); after != ring {
		t.Errorf("the ring changed from %s to %s", ring, after)
	}
	c.Settle(patience)
	c.Judge(history.Options{Settled: true})
	for i, n := range c.Nodes {
		count := collections(n) - before[i]
		if t.Logf("%s: %d garbage collections", n.Name, count); count < rounds/10 {
			t.Errorf("%s: too few garbage collections for %d rounds", n.Name, rounds)
		}
		if regexp.MustCompile(`, ([2-9]|\d\d+) P\n`).MatchString(n.Proc().Output()) {
			t.Errorf("%s: GOMAXPROCS exceeds the number of CPUs", n.Name)
		}
		recorders[i].Pauses(1, false)
	}
}
