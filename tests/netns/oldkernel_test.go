//go:build system

package netns

import (
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// With the system calls of Linux 4.18, a cluster carries traffic through live upgrades and survives a crash. What needs
// a pidfd says so.
func TestOldestKernel(t *testing.T) {
	t.Parallel()
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	kv := BuildGo(t, "libcorosync-go/component/example/kv")
	old := withoutSyscalls(t, unix.SYS_PIDFD_SEND_SIGNAL)
	c := New(t, Options{Nodes: 3, Daemon: GoDaemon(t), Transport: Knet})
	for _, n := range c.Nodes {
		startThrough(n, old...)
	}
	c.UpAndFormed(patience)
	n := c.Node(1)
	n.WaitLog("Cannot start the crash notifier", 0, patience)
	if out, err := n.Try(cfgtool, "--load", "kv", kv); err == nil || !strings.Contains(out, "does not support pidfd") {
		t.Errorf("loading a component: %v: %s", err, out)
	}
	for _, n := range c.Nodes {
		n.Exec(append(old[:len(old):len(old)], cfgtool, "--replace")...)
		n.Record(Load{Window: 100}).WaitDelivered(1000, patience)
	}
	c.Node(3).Kill()
	c.WaitRing(patience, 1, 2)
}
