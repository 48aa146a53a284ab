//go:build system

package interop

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// listExecutables omits the first process of the daemon, which only stays behind for a supervisor.
const listExecutables = `for p in /proc/[0-9]*; do grep -qx corosync-parent $p/comm || readlink $p/exe; done`

// printsAgain waits until a client has printed each text once more.
func printsAgain(c *netns.Cluster, p *netns.Proc, texts ...string) {
	c.T().Helper()
	before := p.Output()
	for _, text := range texts {
		printsTimes(c, p, text, strings.Count(before, text)+1)
	}
}

func printsTimes(c *netns.Cluster, p *netns.Proc, text string, times int) {
	c.T().Helper()
	c.Eventually(formTimeout, func() error {
		if out := p.Output(); strings.Count(out, text) < times {
			return fmt.Errorf("waiting for %q; the client (running: %t) last printed %q", text, p.Running(), out[max(0, len(out)-300):])
		}
		return nil
	})
}

// TestUpgradeFromRelease upgrades a running cluster from each release to this tree, back, and forward again. The clients are those of
// the release and of the distribution, and stay connected throughout.
//
//	n1, n2: corosync, corosync-qdevice, services, clients
//	n3:     corosync-qnetd
func TestUpgradeFromRelease(t *testing.T) {
	t.Parallel()
	netns.Need(t, "corosync-quorumtool", "corosync-qdevice", "corosync-qnetd")
	if mappings, _ := filepath.Glob("/proc/self/map_files/*"); len(mappings) > 0 {
		if _, err := os.Stat(mappings[0]); err != nil {
			t.Skipf("skip: the release needs CAP_CHECKPOINT_RESTORE to hand over coroipc clients: %v", err)
		}
	}
	encrypted := []netns.KV{
		{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: strings.Repeat("k", 128)},
	}
	rings := []netns.Options{{Transport: netns.Knet, Links: 2, Totem: encrypted}, {Transport: netns.UDPU}, {Transport: netns.UDP}}
	long := harness.Has(harness.Long)
	for _, commit := range release.LiveUpgradable() {
		for _, opt := range rings {
			libraries := commit
			if !long { // udp has the same hand-over code as udpu, and each set of C libraries takes long to build
				if opt.Transport == netns.UDP || opt.Transport == netns.UDPU && commit != release.Latest {
					continue
				}
				libraries = release.Second
			}
			t.Run(commit+"/"+opt.Transport, func(t *testing.T) {
				upgradeFromRelease(t, commit, filepath.Join(release.Installed(t, libraries), "usr/lib"), opt)
			})
		}
	}
}

func upgradeFromRelease(t *testing.T, commit, libraries string, opt netns.Options) {
	released := func(pkg string) string { return release.Program(t, commit, pkg) }
	current := func(pkg string) string { return netns.BuildGo(t, pkg) }
	saf, counter := released("tests/safclient"), released("libcorosync-go/ckpt/example/counter")
	kvClient := released("libcorosync-go/component/example/kv")
	dir := t.TempDir()
	cfgtool := filepath.Join(dir, "corosync-cfgtool")
	installPrograms(t, dir, current) // compiles them before the cluster runs
	installPrograms(t, dir, released)

	opt.Nodes, opt.Listed, opt.TokenMS = 3, 2, 3000
	opt.Daemon, opt.QuorumText = netns.Daemon{Name: "go", Path: filepath.Join(dir, "corosync")}, fmt.Sprintf(deviceText, "10.77.0.3")
	c := netns.New(t, opt)
	nodes, n1, n2 := c.Nodes[:2], c.Node(1), c.Node(2)
	c.Node(3).Exec("mkdir", "-p", "/run/corosync-qnetd")
	c.Node(3).Spawn("qnetd", "corosync-qnetd", "-f", "-s", "off")
	c.Start(1, 2)
	ring := c.WaitRing(formTimeout, 1, 2)
	var clients, counters []*netns.Proc
	var recorders []*netns.Recorder
	for _, n := range nodes {
		n.Exec("mkdir", "-p", "/run/corosync-qdevice")
		clients = append(clients, n.Spawn("qdevice", "corosync-qdevice", "-f"))
		n.Exec(cfgtool, "--load", "kv", filepath.Join(dir, "kv"))
		for _, name := range upgradedServices {
			n.Exec(cfgtool, "--load", "openais_"+name)
		}
	}
	c.Eventually(40*time.Second, func() error { return haveVotes("3", nodes...) })
	for _, n := range nodes {
		for _, via := range [][]string{nil, with(libraries, ipcVariable+"=coroipc")} {
			r := n.Record(netns.Load{Rate: 200, Size: "64:8000", Via: via})
			recorders, clients = append(recorders, r), append(clients, r.Proc())
		}
		counters = append(counters, n.Spawn("counter", counter, n.Name, "100000000"))
	}
	c.WaitGroup(formTimeout)
	user, holder := n1.Spawn("use", saf, "use"), n1.Spawn("holder", saf, "lock", "busy")
	printsTimes(c, holder, "locked", 1)
	waiter := n2.Spawn("waiter", saf, "block", "busy")
	printsTimes(c, holder, "wanted", 1)
	clients = append(clients, user, holder, waiter)
	n1.Exec(kvClient, "set", "colour", "blue")

	undisturbed := func() {
		t.Helper()
		if err := haveVotes("3", nodes...); err != nil {
			t.Fatal(err)
		}
		for _, r := range recorders {
			r.WaitDelivered(20, formTimeout)
		}
		printsAgain(c, user, upgradedServices...)
		for i, n := range nodes {
			printsAgain(c, counters[i], "\n")
			if got := strings.TrimSpace(n.Exec(kvClient, "get", "colour")); got != "blue" {
				t.Fatalf("%s: kv has %q, want blue", n.Name, got)
			}
		}
		if i := slices.IndexFunc(clients, func(p *netns.Proc) bool { return !p.Running() }); i >= 0 {
			t.Fatalf("client %d has exited: %s", i, clients[i].Output())
		}
		if now := c.WaitRing(formTimeout, 1, 2); now != ring || waiter.Output() != "" {
			t.Fatalf("ring %s, before %s; the client that waits for the lock printed %q", now, ring, waiter.Output())
		}
	}
	undisturbed()
	for step, build := range []func(string) string{current, released, current} {
		installPrograms(t, dir, build)
		for _, n := range nodes {
			t.Logf("step %d, %s: %s", step+1, n.Name, n.Exec(cfgtool, "--replace"))
			c.Eventually(formTimeout, func() error {
				if out, _ := n.Try("sh", "-c", listExecutables); strings.Contains(out, "(deleted)") || !strings.Contains(out, dir) {
					return fmt.Errorf("%s still runs replaced programs:\n%s", n.Name, out)
				}
				return nil
			})
			undisturbed()
		}
	}
	for _, p := range counters {
		numbers := strings.Fields(p.Output())
		for i, number := range numbers[:len(numbers)-1] {
			if number != strconv.Itoa(i+1) {
				t.Fatalf("a checkpoint write was lost or repeated: number %d is %s", i+1, number)
			}
		}
	}
	c.Settle(formTimeout)
	c.Judge(history.Options{Settled: true})

	t.Log("failure detection, the quorum device and the lock still work")
	n1.PowerOff()
	c.WaitRing(formTimeout, 2)
	c.Eventually(40*time.Second, func() error { return haveVotes("2", n2) })
	printsTimes(c, waiter, "locked", 1)
}

func haveVotes(want string, nodes ...*netns.Node) error {
	for _, n := range nodes {
		st, err := n.Status()
		if err != nil {
			return err
		}
		if got := st.Fields["Total votes"]; got != want || !st.Quorate {
			return fmt.Errorf("%s: %s votes, quorate %t; want %s and quorate", n.Name, got, st.Quorate, want)
		}
	}
	return nil
}

// TestUpgradeRefused offers a running daemon successors with a different format. They are this tree's daemon with one name changed in
// the executable, so they fail halfway through a real restore, holding the sockets and the clients' memory.
func TestUpgradeRefused(t *testing.T) {
	t.Parallel()
	daemon, cfgtool := netns.GoDaemon(t), netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	libraries := netns.BuildLibraries(t)
	c := netns.New(t, netns.Options{Nodes: 2, Transport: netns.Knet, TokenMS: 3000, Daemon: daemon})
	c.Start()
	ring, n := c.WaitRing(formTimeout), c.Node(1)
	recorders := append(c.RecordAll(netns.Load{Rate: 200}), n.Record(netns.Load{Rate: 200, Via: with(libraries, ipcVariable+"=coroipc")}))
	c.WaitGroup(formTimeout)
	refused := func(path, want string) {
		t.Helper()
		out, err := n.Try(cfgtool, "--replace", path)
		if t.Log(out); netns.ExitCode(err) != 1 || !strings.Contains(out, want) {
			t.Fatalf("%v; want exit status 1 and %q", err, want)
		}
		for _, r := range recorders {
			r.WaitDelivered(20, formTimeout)
		}
		if now := c.WaitRing(formTimeout); now != ring {
			t.Fatalf("ring %s, before %s", now, ring)
		}
	}
	program := readProgram(t, daemon.Path)
	for _, change := range []struct{ from, to, want string }{
		{`handover:"TokenMs"`, `handover:"TokenNs"`, `unknown field "TokenMs", missing field "TokenNs"`},
		{`handover:"quorate"`, `handover:"primary"`, `unknown field "quorate", missing field "primary"`},
		{`handover:"delivered"`, `handover:"handedOut"`, `unknown field "delivered", missing field "handedOut"`},
		{"late turns", "slow turns", `missing part "stats/slow turns"`},
	} {
		path := filepath.Join(t.TempDir(), "corosync")
		writeProgram(t, path, bytes.ReplaceAll(program, []byte(change.from), []byte(change.to)))
		refused(path, change.want)
	}

	// systemd-logind's RemoveIPC= deletes such files. The old daemon has them mapped, but the new one cannot open them.
	n.Exec("sh", "-c", "rm /dev/shm/qb-*/qb-request-cpg-data")
	refused(daemon.Path, `cannot take over client "recorder`)
	c.Settle(formTimeout)
	c.Judge(history.Options{Settled: true})
}
