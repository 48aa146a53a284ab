//go:build cluster

package locks

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/seed"
)

// victim is the running job.
type victim struct {
	*cluster
	node, ctlPID, keeper, command int
	repairs                       []func() bool
}

type jobFault struct {
	name   string
	short  bool
	inject func(*victim)
}

// Each fault makes the job move to another node.
var jobFaults = []jobFault{
	{"kill corosyncctl", true, func(v *victim) { v.kill(v.ctlPID) }},
	{"kill the process group", true, func(v *victim) { v.kill(-v.ctlPID) }},
	{"kill the keeper", true, func(v *victim) { v.kill(v.keeper) }},
	{"kill the command", true, func(v *victim) { v.kill(v.command) }},
	{"kill both supervisors", true, (*victim).killSupervisors},
	{"stop corosyncctl, kill the keeper", true, func(v *victim) { v.stop(v.ctlPID); v.kill(v.keeper) }},
	{"stop both, kill corosyncctl", true, func(v *victim) { v.stop(v.ctlPID, v.keeper); v.kill(v.ctlPID) }},
	{"stop both, kill the service", true, func(v *victim) { v.stop(v.ctlPID, v.keeper); v.kill(v.service()...) }},
	{"stop both and the service, partition", true, func(v *victim) { v.stop(append(v.service(), v.ctlPID, v.keeper)...); v.partition() }},
	{"stop corosyncctl", false, func(v *victim) { v.stop(v.ctlPID) }},
	{"stop the process group", false, func(v *victim) { v.stop(-v.ctlPID) }},
	{"partition", false, (*victim).partition},
	{"kill the service", false, func(v *victim) { v.kill(v.service()...) }},
	{"kill the daemon", false, func(v *victim) { v.apply(fault.Fault{Kind: fault.Kill, Node: v.node}) }},
	{"pause the daemon", false, func(v *victim) { v.apply(fault.Fault{Kind: fault.Pause, Node: v.node}) }},
}

func (v *victim) service() []int { return v.Node(v.node).ServicePIDs(service) }

func (v *victim) apply(f fault.Fault) { v.repairs = append(v.repairs, v.Inject(f)) }

func (v *victim) partition() {
	v.apply(fault.Fault{Kind: fault.Partition, Groups: [][]int{{v.node}, {v.node%3 + 1, (v.node+1)%3 + 1}}})
}

func (v *victim) kill(pids ...int) {
	for _, pid := range pids {
		harness.Must(v.t, unix.Kill(pid, unix.SIGKILL))
	}
}

func (v *victim) stop(pids ...int) {
	for _, pid := range pids {
		harness.Must(v.t, unix.Kill(pid, unix.SIGSTOP))
		v.repairs = append(v.repairs, func() bool {
			_ = unix.Kill(pid, unix.SIGCONT) // it may have exited
			return true
		})
	}
}

// killSupervisors usually leaves the background processes running. They keep the lock until they are told to exit.
func (v *victim) killSupervisors() {
	v.kill(v.keeper)
	_ = unix.Kill(v.ctlPID, unix.SIGKILL) // it may have finished already
	v.fails(1, "is held", "-w1", "job", "true")
	harness.Must(v.t, os.WriteFile(filepath.Join(v.Dir(), fmt.Sprint("end.", v.node)), nil, 0o644))
}

// firstChild returns the oldest child of a process in which one thread has children.
func firstChild(t *testing.T, parent int) (pid int) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parent))
	for _, path := range lists {
		list, _ := os.ReadFile(path)
		if _, err := fmt.Sscan(string(list), &pid); err == nil {
			return pid
		}
	}
	t.Fatalf("process %d has no child", parent)
	return 0
}

// starts returns the node of each start of the job, and fails on an overlap or a token that has not increased.
func (c *cluster) starts() (nodes []int) {
	log, _ := os.ReadFile(filepath.Join(c.Dir(), "starts"))
	var node int
	var token, previous uint64
	for line := range strings.Lines(string(log)) {
		if _, err := fmt.Sscan(line, &node, &token); err != nil || token <= previous {
			c.t.Fatalf("the job has run twice at once, or with an old token:\n%s", log)
		}
		nodes, previous = append(nodes, node), token
	}
	return nodes
}

// runFaults has all nodes compete for a job, and injects each fault on the node that runs it.
func runFaults(t *testing.T, faults []jobFault) {
	c := newCluster(t, 3)
	script, err := os.ReadFile("testdata/job.sh")
	harness.Must(t, err)
	path := filepath.Join(c.Dir(), "job.sh")
	harness.Must(t, os.WriteFile(path, script, 0o644))
	jobs := map[int]*netns.Proc{}
	compete := func(node int) {
		harness.Must(t, os.RemoveAll(filepath.Join(c.Dir(), fmt.Sprint("end.", node))))
		jobs[node] = c.spawn(node, "job", "--", "sh", path, c.Dir(), fmt.Sprint(node))
		c.prints(jobs[node], `lock "job"`)
	}
	for _, n := range c.Nodes {
		compete(n.ID)
	}
	c.Eventually(timeout, await.True("the job runs", func() bool { return len(c.starts()) > 0 }))
	for i, f := range faults {
		starts := c.starts()
		if len(starts) != i+1 {
			t.Fatalf("the job has moved without a fault: %v", starts)
		}
		v := &victim{cluster: c, node: starts[i], ctlPID: jobs[starts[i]].PID()}
		v.keeper = firstChild(t, v.ctlPID)
		v.command = firstChild(t, v.keeper)
		c.Eventually(timeout, await.True("the keeper has left the process group", func() bool {
			group, _ := unix.Getpgid(v.keeper)
			return group == v.keeper
		}))
		t.Logf("fault %d on node %d: %s", i+1, v.node, f.name)
		f.inject(v)
		c.Eventually(timeout, await.True("the job has moved", func() bool { return len(c.starts()) > len(starts) }))
		for _, repair := range v.repairs {
			c.Eventually(timeout, await.True("the fault is repaired", repair))
		}
		jobs[v.node].Continue()
		if code, exited := jobs[v.node].Wait(timeout); !exited || code == 0 {
			t.Fatalf("corosyncctl has not reported the fault: %s", jobs[v.node].Output())
		}
		c.awaitService()
		compete(v.node)
	}
}

func TestJobNeverRunsTwice(t *testing.T) {
	t.Parallel()
	runFaults(t, slices.DeleteFunc(slices.Clone(jobFaults), func(f jobFault) bool { return !f.short }))
}

func TestJobNeverRunsTwiceIn100Faults(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	var faults []jobFault
	for _, i := range rand.New(rand.NewPCG(seed.One(t, 1), 0)).Perm(100) {
		faults = append(faults, jobFaults[i%len(jobFaults)])
	}
	runFaults(t, faults)
}
