//go:build vm

package vm

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// TestOneCPU runs independent scenarios that share the boot of two guests.
func TestOneCPU(t *testing.T) {
	c := bootCluster(t, 2)
	scenario := func(name string, c cluster, test func(*testing.T, cluster)) {
		t.Run(name, func(t *testing.T) {
			c.run(t, "systemctl stop corosync") // in case the previous scenario failed
			test(t, c)
			c.run(t, "stop_cleanly corosync")
		})
	}
	scenario("WithoutNetlinkModules", c, testWithoutNetlinkModules)
	scenario("RealTimeNeighbour", c[:1], testRealTimeNeighbour)
	scenario("Soak", c, testSoak)
}

// testWithoutNetlinkModules forms a udpu ring on kernels without NETLINK_XFRM and NETLINK_NETFILTER.
func testWithoutNetlinkModules(t *testing.T, c cluster) {
	c.run(t, `for module in xfrm_user nfnetlink; do
			modprobe --remove $module
			rm "$(modinfo --filename $module)"
		done`)
	c.configure(t, "transport: udpu\n", "")
	c.startCorosync(t, len(c))
	c.run(t, "! grep -E '^(xfrm_user|nfnetlink) ' /proc/modules")
}

// testRealTimeNeighbour checks that a busy process of lower real-time priority cannot stall an idle daemon.
func testRealTimeNeighbour(t *testing.T, c cluster) {
	c.configure(t, encryptedKnet, "")
	c.startCorosync(t, len(c))
	c.checkRealTime(t)
	t.Log(c[0].run(t, "rt-neighbour"))
}

// testSoak looks for stalls during garbage collection, when the threads of the Go runtime wait for each
// other. The cluster has the default timeouts.
func testSoak(t *testing.T, c cluster) {
	duration := harness.Duration(t, 3*time.Minute)
	c.run(t, "override_unit 'Environment=GOGC=1 GODEBUG=gctrace=1' StandardError=append:/run/gctrace")
	c.configure(t, encryptedKnet, "")
	c.startCorosync(t, len(c))
	c.checkRealTime(t)
	checkRing := c.unchanged(t, printRingID+"; daemon_pid")

	step(t, "CPG and cmap load for "+duration.String())
	c.run(t, ": >/run/gctrace; background vmload soak /host/soak")
	c.watchProgress(t, duration)
	for _, g := range c {
		g.write(t, "soak.stop", "")
	}
	for _, g := range c {
		g.awaitFile(t, "soak.stopped")
		collections, err := strconv.Atoi(g.run(t, "grep '^gc [0-9]' /run/gctrace | wc -l"))
		must(t, err)
		progress := g.read(t, "soak.progress")
		rounds := strings.Count(progress, "\n")
		t.Logf("%s: %d rounds, %s, %d garbage collections", g, rounds, harness.Tail(g.path("soak.progress"), 1), collections)
		if want := rounds/10 + 1; collections < want {
			t.Errorf("%s: the load must cause at least %d garbage collections", g, want)
		}
	}
	checkRing(c)
}

// watchProgress fails if a soak client stops reporting. The client detects short stalls itself, but a
// daemon that spins at real-time priority can keep it from running at all.
func (c cluster) watchProgress(t *testing.T, duration time.Duration) {
	t.Helper()
	const interval = 15 * time.Second
	progress := map[*guest]string{}
	for _, g := range c {
		g.awaitFile(t, "soak.progress")
	}
	for end := time.Now().Add(duration); time.Now().Before(end); {
		c.stayAlive(t, interval)
		for _, g := range c {
			current := g.read(t, "soak.progress")
			if current == progress[g] {
				t.Fatalf("%s has made no progress for %v", g, interval)
			}
			progress[g] = current
		}
	}
}

// checkRealTime checks the premise of the scheduling scenarios.
func (c cluster) checkRealTime(t *testing.T) {
	t.Helper()
	for i, out := range c.run(t, "nproc; ps -o cls=,rtprio= -p $(daemon_pid)") {
		if got := strings.Join(strings.Fields(out), " "); got != "1 RR 99" {
			t.Fatalf("%s: CPU count, scheduling class and priority are %s, want 1 RR 99", c[i], got)
		}
	}
}
