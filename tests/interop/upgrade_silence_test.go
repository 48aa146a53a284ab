//go:build timing

package interop

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// The release holds an idle token for longer than silence_timeout, sends no heartbeats and cannot relay. It is the
// representative of a ring that also has a C node, and is upgraded and rolled back there. It is upgraded again before the
// C node fails, because the release evicts such a node early.
func TestSilenceTimeoutBesideRelease(t *testing.T) {
	harness.Admit(t)
	netns.Need(t, "corosync", "corosync-quorumtool")
	released := func(pkg string) string { return release.Program(t, release.Second, pkg) }
	current := func(pkg string) string { return netns.BuildGo(t, pkg) }
	dir := t.TempDir()
	installPrograms(t, dir, current) // compiles them before the cluster runs
	installPrograms(t, dir, released)
	old := netns.Daemon{Name: "release", Path: filepath.Join(dir, "corosync")}
	c := netns.New(t, netns.Options{
		Nodes: 5, TokenMS: -1, Transport: netns.Knet, Totem: []netns.KV{{Key: "silence_timeout", Value: "1000"}},
		Daemons: []netns.Daemon{old, netns.GoDaemon(t), netns.CDaemon(), netns.GoDaemon(t), netns.GoDaemon(t)},
	})
	ring := c.UpAndFormed(formTimeout)
	c.Node(2).DropInbound(netns.DropRule{From: c.Node(4).IP(0), Percent: 100}) // only node 5 can relay
	for _, build := range []func(string) string{current, released, current} {
		time.Sleep(5 * time.Second)
		installPrograms(t, dir, build)
		c.Node(1).Exec(current("libcorosync-go/cmd/corosync-cfgtool"), "--replace")
	}
	time.Sleep(5 * time.Second)
	if now := c.WaitRing(formTimeout); now != ring || !strings.Contains(c.Node(2).ReadLog(), "relaying through") {
		t.Errorf("ring %s has replaced %s, or node 2 does not relay", now, ring)
	}
	c.Node(2).DropInbound()
	c.Node(2).WaitLog("is in use again", 0, formTimeout)
	begin := time.Now()
	c.Node(3).PowerOff()
	c.WaitRing(formTimeout, 1, 2, 4, 5)
	took := time.Since(begin)
	if t.Logf("the C node is out after %v", took); took < 9*time.Second {
		t.Error("the C node was evicted before it would have given up quorum")
	}
}
