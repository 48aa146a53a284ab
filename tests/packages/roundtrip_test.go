//go:build system

package packages

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// transaction is one run of apt. Times are microseconds of the monotonic clock, as in a recording.
type transaction struct {
	name       string
	begin, end int64
}

// Three nodes under Pacemaker and load go from each release to the working tree and back. With -v, the test
// reports the pauses; they are meaningful only on an idle machine. It does not run in parallel, because its daemons have
// real-time priority.
func TestReleaseRoundTrip(t *testing.T) {
	harness.Require(t, harness.Long)
	for _, commit := range release.LiveUpgradable() {
		t.Run(commit, func(t *testing.T) { roundTrip(t, commit) })
	}
}

func roundTrip(t *testing.T, commit string) {
	nodes, releaseVersion, upgrade := releaseCluster(t, commit), packageVersions[commit], upgradeLive
	if commit == release.Second {
		upgrade = func(n *system, commands string) { upgradeFromRelease(n, commands, nodes) }
	}
	startLoad(t, nodes)
	var transactions []transaction
	for _, step := range []struct {
		name, commands string
		run            func(*system, string)
	}{
		{"upgrade", documented(t, "Live upgrade"), upgrade},
		{"rollback", "VERSION=" + releaseVersion + documented(t, "apt: to an earlier release"), upgradeLive},
	} {
		for _, n := range nodes {
			begin := netns.Now(t).Microseconds()
			step.run(n, step.commands)
			transactions = append(transactions, transaction{step.name + " of " + n.name, begin, netns.Now(t).Microseconds()})
			versions := n.run("dpkg-query -W corosync corosync-plugin")
			if got, want := strings.Count(versions, releaseVersion), map[string]int{"rollback": 2}[step.name]; got != want {
				t.Fatalf("after the %s:\n%s", step.name, versions)
			}
			n.run("cat /run/checkpointer.out; systemctl is-active checkpointer")
			online(n, "n1 n2 n3")
		}
	}
	for _, n := range nodes {
		stopCheckpointer(n, nodes)
	}
	recordings := checkMessages(t, nodes)
	for _, tr := range transactions {
		t.Logf("%s: longest gap between deliveries to any client: %v", tr.name, longestGap(recordings, tr))
	}
	var operations string
	for _, n := range nodes {
		log := n.run("journalctl -o cat -t corosync | grep -E '[Pp]rocess [0-9]+ .* ms'")
		t.Logf("%s: pauses logged by the daemon: %s", n.name, strings.Join(regexp.MustCompile(`[0-9.]+ ms`).FindAllString(log, -1), ", "))
		operations += n.run("journalctl -o cat -u pacemaker | sed -nE 's/.*Result of (start|stop) operation for work .*/\\1/p'")
	}
	if operations != "start\n" {
		t.Errorf("operations on the resource: %q, want one start", operations)
	}
}

// upgradeFromRelease upgrades a node with a connected checkpoint client. Under its own unit, release.Second's service
// cannot transfer clients. It must keep serving, and follow once the client is stopped, as the manual describes.
func upgradeFromRelease(n *system, commands string, nodes []*system) {
	n.t.Helper()
	expect(n, undisturbed(n, commands), "upgrade pending", "stop its clients and retry")
	runsInstalled(n, "corosync")
	stopCheckpointer(n, nodes)
	read := "/srv/safclient read count-" + n.name
	before := n.run(read)
	undisturbed(n, "corosync-cfgtool --replace")
	runsInstalled(n, "corosync-plugin")
	if after := n.run(read); after != before {
		n.t.Errorf("%s: the checkpoint was %q and is %q", n.name, before, after)
	}
	startCheckpointer(n)
}

func releaseCluster(t *testing.T, commit string) []*system {
	t.Helper()
	net := newNetwork(t)
	nodes := make([]*system, 3)
	for i := range nodes {
		n := start(t, "bookworm", fmt.Sprint("n", i+1), net)
		offerRelease(n, commit)
		stopCluster(n)
		n.run("apt-get install -y corosync corosync-plugin")
		offer(n)
		nodes[i] = n
	}
	// A release rotates the token 30 times after each message. Three such daemons at real-time priority leave two CPUs no time
	// for anything else.
	conf := strings.Replace(configuration(len(nodes)), "totem {\n", "totem {\nseqno_unchanged_const: 2\n", 1)
	for _, n := range nodes {
		cluster(n, conf)
	}
	nodes[0].await("three nodes in Pacemaker", 2*time.Minute, func() bool {
		out, _ := nodes[0].try("crm_mon -1")
		return strings.Contains(out, "Online: [ n1 n2 n3 ]")
	})
	resource(nodes[0])
	for _, n := range nodes {
		online(n, "n1 n2 n3")
		writeCheckpoint(n)
	}
	return nodes
}

// startLoad starts a CPG client and a checkpoint client on each node. The recorder runs at real-time priority where
// that is allowed, so that its gaps show the cluster's pauses rather than dpkg's use of the CPU.
func startLoad(t *testing.T, nodes []*system) {
	t.Helper()
	harness.Require(t, "/usr/include/corosync/cpg.h")
	recorder := filepath.Join(t.TempDir(), "recorder")
	harness.Run(t, "gcc", "-O2", "-o", recorder, "../netns/testdata/recorder.c", "-lcpg")
	checkpointer := buildGo(t, "checkpointer", "tests/packages/testdata/checkpointer")
	for _, n := range nodes {
		n.put("/srv", recorder)
		n.put("/srv", checkpointer)
		n.run("systemd-run -u recorder /srv/recorder -o /run/recording -r 200 -s 64:2000")
		if out, err := n.try("chrt -r -p 1 $(systemctl show -P MainPID recorder)"); err != nil {
			t.Logf("gaps include scheduling delays: %s", out)
		}
		startCheckpointer(n)
		n.await("CPG load", time.Minute, func() bool {
			_, err := n.try("grep -q ' D ' /run/recording")
			return err == nil
		})
	}
}

func startCheckpointer(n *system) {
	n.t.Helper()
	read := "/srv/safclient read count-" + n.name
	before := n.run(read)
	n.run("systemd-run -u checkpointer -p StandardOutput=truncate:/run/checkpointer.out /srv/checkpointer count-" + n.name)
	n.await("checkpoint update", time.Minute, func() bool { return n.run(read) != before })
}

// stopCheckpointer checks that the client had no error, and that all nodes have its last update.
func stopCheckpointer(writer *system, nodes []*system) {
	writer.t.Helper()
	want := writer.run("systemctl stop checkpointer; cat /run/checkpointer.out")
	for _, n := range nodes {
		if got := n.run("/srv/safclient read count-" + writer.name); got != want {
			n.t.Fatalf("%s reads %q, but %s wrote %q", n.name, got, writer.name, want)
		}
	}
	writer.t.Logf("%s: checkpoint updates: %s", writer.name, strings.TrimSpace(want))
}

// checkMessages stops the CPG load, and checks that every message was delivered once and in total order.
func checkMessages(t *testing.T, nodes []*system) []*history.Process {
	t.Helper()
	for _, n := range nodes {
		n.run("systemctl kill -s USR1 recorder")
	}
	var all []*history.Process
	for _, n := range nodes {
		n.await("final message of each node", time.Minute, func() bool {
			out, _ := n.try("grep -c ' D .* 1 1$' /run/recording")
			return out == fmt.Sprintln(len(nodes))
		})
		ps, err := history.Parse(n.name, strings.NewReader(n.run("cat /run/recording")))
		if err != nil || len(ps) != 1 || !ps[0].Live() {
			t.Fatalf("%s: want one unbroken connection, got %v: %v", n.name, ps, err)
		}
		t.Logf("%s: recorded events: %d", n.name, len(ps[0].Events))
		all = append(all, ps...)
	}
	if violations := history.Check(all, history.Options{Settled: true}); len(violations) > 0 {
		t.Error(history.Report(violations))
	}
	return all
}

func longestGap(recordings []*history.Process, during transaction) time.Duration {
	var longest int64
	for _, p := range recordings {
		last := during.begin
		for _, e := range p.Events {
			if e.Kind == history.Deliver && e.Time >= last && last < during.end {
				longest, last = max(longest, e.Time-last), e.Time
			}
		}
	}
	return time.Duration(longest) * time.Microsecond
}
