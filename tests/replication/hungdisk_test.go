//go:build system

package replication

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/slowdisk"
)

// startWithHungDisk returns once the service on node 1 waits for its disk.
func startWithHungDisk(t *testing.T) (d *durableCluster, release func()) {
	d = newDurableCluster(t, 3)
	disk := slowdisk.Mount(t, d.Node(1))
	d.Start()
	d.verifyAll()
	release = disk.Hang()
	d.verify(2, 3, 1)
	d.Eventually(recoveryTimeout, await.True("a flush hangs", func() bool { return disk.Delayed() > 0 }))
	return d, release
}

func TestHungDiskDoesNotStopWrites(t *testing.T) {
	t.Parallel()
	d, release := startWithHungDisk(t)
	before := d.Node(1).ServicePIDs("kv")
	d.Node(3).Kill()
	d.WaitRing(recoveryTimeout, 1, 2)
	d.Start(3)
	time.Sleep(harness.Pick(harness.Long, 0, 25*time.Second)) // longer than the watchdog
	d.verify(2, 3, 1)
	release()
	d.Node(2).Stop() // the majority now needs that disk
	d.verify(1, 3)
	if !slices.Equal(d.Node(1).ServicePIDs("kv"), before) {
		t.Error("the service was restarted")
	}
}

func TestUnkillableServiceLeavesGroup(t *testing.T) {
	t.Parallel()
	d, release := startWithHungDisk(t)
	n := d.Node(1)
	signalAll(n.ServicePIDs("kv"), unix.SIGSTOP) // the watchdog expires
	n.WaitLog("cannot be killed", 0, recoveryTimeout)
	awaitOutput(d.Cluster, n, []string{d.cfgtool, "--components"}, "hung", "cannot be killed")
	d.awaitStatus(2, "members 2\n")
	d.verify(2, 3)
	if strings.Contains(n.ReadLog(), "restarting it") {
		t.Error("a successor was started before the process had exited")
	}
	release()
	d.verifyAll()
}

// The freezer of cgroup v1 makes a process unkillable without affecting the daemon's own disk.
func TestUnkillableServiceDoesNotBlockDaemon(t *testing.T) {
	const freezer = "/sys/fs/cgroup/freezer"
	harness.Require(t, harness.Long, harness.Root, freezer+"/tasks")
	t.Parallel()
	group, err := os.MkdirTemp(freezer, "corosync-test-")
	must(t, err)
	t.Cleanup(func() { must(t, os.Remove(group)) })
	set := func(file string, value any) { must(t, os.WriteFile(group+"/"+file, fmt.Append(nil, value), 0o600)) }
	d := startDurableCluster(t, 3)
	n := d.Node(1)
	set("cgroup.procs", n.ServicePIDs("kv")[0])
	set("freezer.state", "FROZEN")
	defer set("freezer.state", "THAWED")

	if out, err := n.TryTimeout(recoveryTimeout, "", d.cfgtool, "--unload", "kv"); err == nil || !strings.Contains(out, "cannot be killed") {
		t.Fatalf("--unload printed %q (%v)", out, err)
	}
	d.awaitStatus(2, "members 2\n")
	n.Exec(d.cfgtool, "--replace")
	n.Stop()
	n.Start()
	n.WaitLog("service kv: cannot start", 0, recoveryTimeout)
	d.verify(2, 3)
	set("freezer.state", "THAWED")
	d.verifyAll()
}
