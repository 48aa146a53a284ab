//go:build timing

package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// openaisConf is a node of corosync 1.4 with the checkpoint service.
const openaisConf = `compatibility: none
totem {
	version: 2
	secauth: off
	transport: udpu
	interface {
		ringnumber: 0
		bindnetaddr: 127.0.0.1
		mcastport: 5405
		member {
			memberaddr: 127.0.0.1
		}
	}
}
logging {
	to_stderr: yes
	to_syslog: no
}
service {
	name: openais_ckpt
	ver: 0
}
`

// TestCkptbench runs openais' own benchmark on one node, with openais 1.1.4 and with our service. $COROSYNC_PEERS/openais and
// $COROSYNC_PEERS/openais-tests are those of tests/interop.
func TestCkptbench(t *testing.T) {
	s := readSettings(t)
	prefix, prog := harness.Peer(t, "openais"), filepath.Join(harness.Peer(t, "openais-tests", "ckptbench"), "ckptbench")
	if !s.rows.MatchString("ckptbench") {
		t.Skip("skip: -rows leaves ckptbench out")
	}
	libraries := "LD_LIBRARY_PATH=" + filepath.Join(prefix, "lib")
	run := func(n *netns.Node) string {
		// It prints a line each ten seconds, and would go on for minutes.
		out, _ := n.TryTimeout(time.Minute, "", "env", libraries, "timeout", "31", "stdbuf", "-oL", prog)
		return out
	}
	var outs [2]string

	theirs := netns.New(t, netns.Options{Nodes: 1, Daemon: netns.CDaemon()})
	if err := theirs.Node(1).WriteConf(openaisConf); err != nil {
		t.Fatal(err)
	}
	daemon := theirs.Node(1).Spawn("openais", "env", libraries, "COROSYNC_MAIN_CONFIG_FILE=/etc/corosync/corosync.conf",
		filepath.Join(prefix, "sbin", "corosync"), "-f")
	theirs.Eventually(formTimeout, func() error {
		if !strings.Contains(daemon.Output(), "Completed service synchronization") {
			return fmt.Errorf("openais is not ready: %s", daemon.Output())
		}
		return nil
	})
	outs[0] = run(theirs.Node(1))
	theirs.Node(1).PowerOff()

	dir := t.TempDir()
	for _, pkg := range []string{"daemon/cmd/corosync", "libcorosync-go/cmd/corosync-plugin"} {
		if err := os.Link(netns.BuildGo(t, pkg), filepath.Join(dir, filepath.Base(pkg))); err != nil {
			t.Fatal(err)
		}
	}
	ours := netns.New(t, netns.Options{
		Nodes: 1, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(dir, "corosync")}, System: []netns.KV{{Key: "sched_rr", Value: s.sched}},
	})
	ours.Start()
	ours.WaitRing(formTimeout)
	ours.Node(1).Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--load", "openais_ckpt")
	outs[1] = run(ours.Node(1))
	compareOutputs(t, "ckptbench", outs, 2)
}
