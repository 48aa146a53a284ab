//go:build system

package netns

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

func restart(nodes ...*Node) {
	for _, n := range nodes {
		n.Stop()
	}
	for _, n := range nodes {
		n.Start()
	}
}

// muteHost mutes what depends on the machine that runs the test.
func (l *incidentLab) muteHost() {
	for _, id := range []string{"no-realtime", "watchdog-short", "slow-disk"} {
		l.Node(1).Exec(l.status, "--mute", id)
	}
}

// Each finding appears with its fault, and disappears when its advice is followed.
func TestAdvice(t *testing.T) {
	t.Parallel()
	const totem = "totem {"
	for name, x := range map[string]struct {
		opt  Options
		long bool
		run  func(l *incidentLab, n1, n3 *Node)
	}{
		"one-link on udpu": {opt: Options{Transport: UDPU}, run: func(l *incidentLab, n1, _ *Node) {
			l.finds(n1, "one-link", "set totem.transport to knet")
			l.edit(l.Nodes, "udpu", "knet")
			restart(l.Nodes...)
			l.WaitRing(patience)
			l.finds(n1, "one-link", "then reload")
			for _, n := range l.Nodes {
				second := fmt.Sprint("10.77.9.", n.ID)
				n.Exec("ip", "addr", "add", second+"/24", "dev", "eth0")
				l.edit(l.Nodes, "ring0_addr: "+n.IP(0), "ring0_addr: "+n.IP(0)+"\nring1_addr: "+second)
			}
			n1.Exec(l.cfgtool, "-R")
			l.clears(n1, "one-link", "link-down")
		}},
		"even-votes and no-quorum": {opt: Options{Nodes: 4, Transport: Knet}, run: func(l *incidentLab, n1, n3 *Node) {
			l.finds(n1, "even-votes", "set auto_tie_breaker and restart")
			l.edit(l.Nodes, "quorum {", "quorum {\nauto_tie_breaker: 1")
			restart(l.Nodes...)
			l.WaitRing(patience)
			l.clears(n1, "even-votes")
			for _, n := range l.Nodes[:2] {
				n.Stop()
			}
			l.finds(n3, "no-quorum", "Restore the missing nodes")
			l.Start(1, 2)
			l.clears(n3, "no-quorum", "node-missing")
		}},
		"wrong key": {opt: Options{Transport: Knet}, run: func(l *incidentLab, n1, n3 *Node) {
			l.setKey(n3, "x")
			restart(n3)
			l.finds(n1, "config-mismatch", "authkey")
			l.finds(n3, "cut-off", "Resolve config-mismatch")
			l.setKey(n3, "k")
			restart(n3)
			l.clears(n1, "config-mismatch", "node-missing")
		}},
		"own address": {opt: Options{Transport: Knet, Links: 2}, run: func(l *incidentLab, n1, n3 *Node) {
			l.edit([]*Node{n3}, n3.IP(0), "127.0.1.1")
			restart(n3)
			l.finds(n3, "loopback-address", "restart corosync")
			l.edit([]*Node{n3}, "127.0.1.1", n3.IP(0))
			restart(n3)
			l.clears(n3, "loopback-address", "link-down", "node-missing", "cut-off")
			n3.Exec("ip", "addr", "del", n3.IP(1)+"/16", "dev", "eth1")
			l.finds(n1, "address-missing", "no restart is needed")
			n3.Exec("ip", "addr", "add", n3.IP(1)+"/16", "dev", "eth1")
			l.clears(n1, "address-missing", "link-down")
			l.SetLink(1, 3, false)
			l.finds(n1, "interface-down", "cable")
			l.finds(n1, "link-down", "cabling")
			l.SetLink(1, 3, true)
			l.clears(n1, "interface-down", "link-down")
		}},
		"reload": {opt: Options{Transport: Knet}, run: func(l *incidentLab, n1, n3 *Node) {
			l.edit([]*Node{n3}, totem, totem+"\njoin: fast")
			if out, err := n1.Try(l.cfgtool, "-R"); err == nil || strings.Contains(out, "Done") || !strings.Contains(out, "on n3: parser error") {
				l.t.Errorf("a reload that failed on n3: %v\n%s", err, out)
			}
			l.edit([]*Node{n3}, "join: fast", "join: 70")
			n1.Exec(l.cfgtool, "-R")
			l.finds(n1, "settings-differ", "corosync-cfgtool -R")
			l.edit(l.Nodes[:2], totem, totem+"\njoin: 70")
			n1.Exec(l.cfgtool, "-R")
			l.clears(n1, "settings-differ")
		}},
		"host": {opt: Options{Transport: Knet}, long: true, run: func(l *incidentLab, n1, n3 *Node) {
			n3.Exec("sh", "-c", "mkdir /run/small; mount -t tmpfs -o size=1m small /run/small; mount --bind /run/small /dev/shm")
			l.finds(n1, "shm-full", "enlarge it")
			if out, _ := n3.Try(l.status); !strings.Contains(out, "/dev/shm is full") {
				l.t.Errorf("with a full /dev/shm: %s", out)
			}
			if out := n3.Exec(n3.Daemon.Path, "-t"); !strings.Contains(out, "/dev/shm is full") {
				l.t.Errorf("with a full /dev/shm, -t prints: %s", out)
			}
			n3.WaitLog(`/dev/shm`, 0, patience)
			n3.Exec("mount", "-o", "remount,size=64m", "/run/small")
			l.clears(n1, "shm-full")
			n3.Exec("mount", "-t", "tmpfs", "-o", "ro", "state", "/var/lib/corosync")
			l.finds(n1, "state-dir", "Make it writable")
			n3.Exec("umount", "/var/lib/corosync")
			l.clears(n1, "state-dir")
			n3.Exec("sh", "-c", "mount -t tmpfs settings /etc/default; echo SBD_WATCHDOG_TIMEOUT=2 >/etc/default/sbd; touch /run/sbd.pid")
			l.finds(n1, "watchdog-short", "Raise SBD_WATCHDOG_TIMEOUT")
			n3.Exec("sh", "-c", "echo SBD_WATCHDOG_TIMEOUT=10 >/etc/default/sbd")
			l.clears(n1, "watchdog-short")
		}},
		"late": {opt: Options{Transport: Knet}, long: true, run: func(l *incidentLab, n1, n3 *Node) {
			for range 3 {
				n3.Pause()
				time.Sleep(1500 * time.Millisecond)
				n3.Resume()
				time.Sleep(time.Second)
			}
			l.finds(n1, "late", "corosync-cmapctl -C schedmiss")
			n3.Exec("corosync-cmapctl", "-C", "schedmiss")
			l.clears(n1, "late")
		}},
		"paths": {opt: Options{Transport: Knet, Links: 2, Totem: []KV{{Key: "knet_relay", Value: "off"}}}, long: true, run: func(l *incidentLab, n1, n3 *Node) {
			n3.DropInbound(DropRule{From: n1.IP(1), Percent: 20})
			l.finds(n1, "link-lossy", "error counters")
			n3.DropInbound(DropRule{From: n1.IP(0), Percent: 100}, DropRule{From: n1.IP(1), Percent: 100})
			l.finds(l.Node(2), "unheard", "switches and firewalls")
			n3.DropInbound()
			l.clears(l.Node(2), "unheard", "link-lossy", "node-missing")
			n3.Exec("ip", "link", "set", "eth1", "mtu", "1300")
			l.finds(n1, "mtu-differs", "the same MTU")
			n3.Exec("ip", "link", "set", "eth1", "mtu", "1500")
			l.clears(n1, "mtu-differs")
		}},
		"delivery-stuck": {opt: Options{Transport: UDPU}, long: true, run: func(l *incidentLab, n1, n3 *Node) {
			l.blackHole(n3)
			n1.Record(Load{Rate: 10, Size: "3000"})
			l.finds(n1, "delivery-stuck", "the same MTU")
			n3.DropInbound()
			l.clears(n1, "delivery-stuck")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			if x.long && incidentRounds() == 1 {
				harness.Require(t, harness.Long)
			}
			Need(t, "ip", "mount")
			t.Parallel()
			l := newIncidentLab(t, x.opt)
			x.run(l, l.Node(1), l.Node(3))
		})
	}
}

// A rolling restart, guided by --ok-to-stop and --wait, raises no alarm on the nodes that stay. Mutes outlive it.
func TestMaintenance(t *testing.T) {
	t.Parallel()
	l := newIncidentLab(t, Options{Transport: Knet, Links: 2})
	l.muteHost()
	// A command sees the change of the one before it.
	l.Node(1).Exec("sh", "-ec", `for i in 1 2 3; do "$0" --mute restless; "$0" --unmute restless; done`, l.status)
	l.Node(1).Exec(l.status, "--mute", "late", "--for", "0")
	for _, n := range slices.Concat(l.Nodes, l.Nodes[:1]) {
		other := l.Node(n.ID%3 + 1)
		n.Exec(l.status, "--wait", patience.String())
		n.Exec(l.status, "--ok-to-stop")
		n.Stop()
		l.waitGone(n)
		if out, err := other.Try(l.status, "--ok-to-stop"); ExitCode(err) != 1 || !strings.Contains(out, "Only 1 of 3 votes") {
			t.Errorf("a second stop: %v\n%s", err, out)
		}
		if out, err := n.Try(l.status, "--nagios"); ExitCode(err) != 2 {
			t.Errorf("without a daemon: %v\n%s", err, out)
		}
		n.Start()
		l.Eventually(patience, func() error {
			out := other.Exec(l.status, "--nagios")
			if !strings.HasSuffix(strings.TrimSpace(out), "findings=0") {
				return fmt.Errorf("not yet whole: %s", out)
			}
			return nil
		})
	}
	l.Node(3).Kill()
	l.finds(l.Node(1), "node-missing", "corosync-blackbox")
	if out, err := l.Node(1).Try(l.status, "--nagios"); ExitCode(err) != 2 || !strings.Contains(out, "n3 (daemon crash)") {
		t.Errorf("after a crash: %v\n%s", err, out)
	}
	l.Node(1).Exec(l.status, "--mute", "node-missing", "--node", "n3")
	l.Node(2).Exec(l.status, "--check", "--wait", patience.String())
	restart(l.Nodes[:2]...)
	l.Node(2).Exec(l.status, "--check", "--wait", patience.String())
	l.Node(2).Exec(l.status, "--unmute", "node-missing")
	l.finds(l.Node(1), "node-missing", "")
}

// A support bundle has the state of all nodes and no key, with or without a daemon.
func TestSupportBundle(t *testing.T) {
	Need(t, "tar", "gzip")
	t.Parallel()
	secret := strings.Repeat("s3cr3t", 24)
	l := newIncidentLab(t, Options{Transport: Knet, Totem: []KV{{Key: "key", Value: secret}}, Tail: "# key: old" + secret + "\nagent {\npassword: pw\n}\n"})
	n := l.Node(1)
	for _, want := range []string{"node3/cmap.json", "incidents.json"} {
		n.Exec(l.status, "--bundle", "/run/b.tgz")
		if _, err := n.Try(l.status, "--bundle", "/run/b.tgz"); err == nil {
			t.Error("an existing file is overwritten")
		}
		names, content := n.Exec("tar", "-tzf", "/run/b.tgz"), n.Exec("tar", "-xzOf", "/run/b.tgz")
		if !strings.Contains(names, want) || !strings.Contains(names, "corosync.log") || !strings.Contains(content, "key: [redacted]") {
			t.Errorf("the bundle has only:\n%s", names)
		}
		for _, leak := range []string{"s3cr3t", "kkkkkkkk", ": pw", `"pw"`} {
			if strings.Contains(content, leak) {
				t.Errorf("the bundle contains %q", leak)
			}
		}
		n.Exec("rm", "/run/b.tgz")
		if n.Running() {
			n.Stop()
		}
	}
}

// --ok-to-stop refuses the node that has the last copy of a service's state, although quorum would hold.
func TestLastReplicaMustNotStop(t *testing.T) {
	t.Parallel()
	status := BuildGo(t, "libcorosync-go/cmd/corosync-status")
	c := newKVCluster(t, Options{Nodes: 3}, "no")
	c.expect(1, "Service kv keeps 2 of 3 replicas", status, "--ok-to-stop")
	for _, id := range []int{2, 3} {
		c.Node(id).Exec(BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--unload", "kv")
	}
	c.expect(2, "No other node serves kv, so its state would be lost", status, "--ok-to-stop", "--node", "n1")
	c.Node(2).Exec(status, "--ok-to-stop")
}
