//go:build system

package interop

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// On a rerouted ring, the sequencer, the representative and a bystander are rolled back to a release without the token
// shortcuts, and upgraded again.
func TestRollbackWithTokenShortcuts(t *testing.T) {
	t.Parallel()
	rollBackShortcuts(t, release.Third, "supported (u8) = 0")
}

// The sequencer of 0.4.0 waits for no majority, so only the route remains beside that release.
func TestNoSequencerBesideRelease040(t *testing.T) {
	t.Parallel()
	rollBackShortcuts(t, release.Fourth, "supported (u8) = 1")
}

func rollBackShortcuts(t *testing.T, commit, supported string) {
	netns.Need(t, "corosync-quorumtool", "corosync-cmapctl")
	released := func(pkg string) string { return release.Program(t, commit, pkg) }
	current := func(pkg string) string { return netns.BuildGo(t, pkg) }
	dir := t.TempDir()
	installPrograms(t, dir, released) // compiles them before the cluster runs
	installPrograms(t, dir, current)
	c := netns.New(t, netns.Options{Nodes: 5, TokenMS: -1, Transport: netns.Knet, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(dir, "corosync")}})
	c.Shape(1, fault.Fault{Kind: fault.Delay, Groups: [][]int{{1, 3, 5}, {2, 4}}, Delay: 15 * time.Millisecond})
	ring := c.UpAndFormed(formTimeout)
	var recorders []*netns.Recorder
	for _, n := range c.Nodes {
		recorders = append(recorders, n.Record(netns.Load{Rate: 100, Quiet: n.ID != 3}))
	}
	c.WaitGroup(formTimeout)
	await := func(node int, want ...string) {
		t.Helper()
		c.Eventually(formTimeout, func() error {
			out, _ := c.Node(node).Try("corosync-cmapctl", "-m", "stats", "stats.shortcuts.")
			if !slices.ContainsFunc(want, func(line string) bool { return strings.Contains(out, line) }) {
				return fmt.Errorf("node %d lacks %q:\n%s", node, want, out)
			}
			return nil
		})
	}
	replace := func(node int, build func(string) string) {
		installPrograms(t, dir, build)
		c.Node(node).Exec(current("libcorosync-go/cmd/corosync-cfgtool"), "--replace")
		for _, r := range recorders {
			r.WaitDelivered(20, formTimeout)
		}
	}
	for _, node := range []int{3, 1, 2} {
		await(1, "successor (u32) = 3", "successor (u32) = 5") // both are at its site, so jitter decides
		await(4, "sequencer (u32) = 3")
		replace(node, released)
		await(4, supported)
		bypassed := func() string {
			out, _ := c.Node(3).Try("corosync-cmapctl", "-m", "stats", "stats.shortcuts.mcast_tx") // 0.3.0 lacks the key
			return out
		}
		before := bypassed()
		recorders[2].WaitDelivered(100, formTimeout)
		if after := bypassed(); after != before {
			t.Errorf("the sequencer is in use beside node %d: %s, and then %s", node, before, after)
		}
		replace(node, current)
	}
	if now := c.WaitRing(formTimeout); now != ring {
		t.Errorf("ring %s has replaced %s", now, ring)
	}
	for _, r := range recorders {
		r.Proc().Signal(unix.SIGUSR2) // the quiet ones must send a last message too
	}
	c.Settle(formTimeout)
	c.Judge(history.Options{Settled: true})
}
