//go:build vm

package vm

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"
)

// These timeouts follow docs/timeouts.md, but leave no slack for an early eviction:
//
//   - The watchdog's 56 s exceed token + consensus, which is 25 + 30 s.
//   - stonith-watchdog-timeout is 100 s: the watchdog, consensus, 4 s for sbd, and a margin of 10 s.
//   - An isolated C node resets after 55 + 4 + 56 = 115 s. If the others evicted it after silence_timeout, they would start
//     the resource after 4 + 100 s.
const (
	sbdTotem  = encryptedKnet + "token: 25000\ntoken_coefficient: 0\nsilence_timeout: 3000\nseqno_unchanged_const: 3\n"
	enableSBD = "enable_sbd 56"
)

// resourceState is the file that the resource keeps on the host from its start to its stop.
const resourceState = "running"

// resetCauses has the kernel's last message for each no-quorum-policy. With "freeze", the resource runs until the watchdog
// expires. With "suicide", Pacemaker has sbd reset the node at once, and the watchdog is the fallback.
var resetCauses = map[string]string{
	"freeze":  "softdog: Initiating system reboot",
	"suicide": "sysrq: Resetting|softdog: Initiating system reboot",
}

// TestWatchdogFencing checks that a resource never runs twice with sbd's watchdog-only fencing, silence_timeout and one C node.
// Nothing confirms such fencing: Pacemaker waits for a fixed time after the eviction, in which the node must reset itself.
func TestWatchdogFencing(t *testing.T) {
	c := bootCluster(t, 3)
	witness, goNode, cNode := c[0], c[1], c[2]

	step(t, "start corosync, sbd and Pacemaker")
	cNode.run(t, "use_c_daemon")
	c.without(cNode).mixLibraries(t)
	c.run(t, enableSBD)
	c.configure(t, sbdTotem, "")
	c.startPacemaker(t)
	cNode.run(t, "grep libknet /proc/$(daemon_pid)/maps")
	witness.run(t, "load_cib cib-watchdog.xml")

	for _, tc := range []struct {
		name   string
		victim *guest
		policy string
		fault  string
	}{
		{"C/Cut", cNode, "freeze", "drop ingress; drop egress"},
		{"C/InboundLoss", cNode, "freeze", "drop ingress"},
		{"C/OutboundLoss", cNode, "freeze", "drop egress"},
		{"Go/Cut", goNode, "freeze", "drop ingress; drop egress"},
		{"Go/FullTransmitQueue", goNode, "freeze", "background isolate infinity"},
		{"Go/Paused", goNode, "freeze", "kill -STOP $(daemon_pid)"},
		{"Go/Killed", goNode, "freeze", "kill -KILL $(daemon_pid)"},
		// This case is the last, because a controller keeps to "suicide" until it restarts.
		// With "freeze" the resource runs twice: the C node keeps trying to merge, which blocks the CIB update that sbd needs.
		{"C/PartialPartition", cNode, "suicide", "drop ingress " + goNode.address()},
	} {
		passed := t.Run(tc.name, func(t *testing.T) {
			c.rejoinFenced(t)
			witness.run(t, "crm_attribute --name no-quorum-policy --update "+tc.policy)
			c.placeResource(t, tc.victim)
			step(t, tc.fault)
			tc.victim.run(t, "dmesg --console-level info; "+tc.fault)
			c.awaitFailover(t, tc.victim, resetCauses[tc.policy])
			witness.run(t, "crm_resource --wait")
			c.without(tc.victim).checkPacemaker(t, tc.victim.String())
		})
		if !passed {
			return // the next case needs a healthy cluster
		}
	}
}

// rejoinFenced restarts the guests that are off, and clears the fencing history.
func (c cluster) rejoinFenced(t *testing.T) {
	t.Helper()
	fenced := slices.DeleteFunc(slices.Clone(c), func(g *guest) bool { return !g.IsOff() })
	for _, g := range fenced {
		must(t, os.Remove(g.path(resourceState)))
		must(t, os.Remove(g.path("console.log"))) // it shows the cause of the last reset
	}
	c[0].run(t, "stonith_admin --cleanup --history '*'")
	fenced.boot(t)
	fenced.startPacemaker(t)
}

// placeResource moves the resource to a guest, and waits until all guests are online and idle.
func (c cluster) placeResource(t *testing.T, g *guest) {
	t.Helper()
	job := c[0].start(t, fmt.Sprintf(`cibadmin --modify --xml-text '<rsc_location id="preferred" node="%s"/>'
		retry "crm_mon -1 | grep -F 'Online: [ node1 node2 node3 ]'"
		crm_resource --wait`, g))
	g.await(t, "the resource", func() bool { return c.resourceOwner(t) == g && c[0].has(job+".status") })
	c[0].finish(t, job)
	// sbd feeds the watchdog unconditionally until it has seen the node online.
	g.run(t, `retry "journalctl --boot -t sbd | grep 'Servant pcmk is healthy'"`)
	c.checkPacemaker(t)
}

// awaitFailover waits until the victim has reset itself, and then until another guest runs the resource.
func (c cluster) awaitFailover(t *testing.T, victim *guest, cause string) {
	t.Helper()
	begin, survivors := time.Now(), c.without(victim)
	awaitOwner := func(what string, wanted func(*guest) bool) time.Duration {
		survivors[0].await(t, what, func() bool {
			survivors.stayAlive(t, 0)
			return wanted(c.resourceOwner(t))
		})
		return time.Since(begin).Round(100 * time.Millisecond)
	}
	reset := awaitOwner("the victim's reset", func(g *guest) bool { return g != victim })
	victim.awaitReset(t, 0, cause)
	restart := awaitOwner("the failover", func(g *guest) bool { return g != nil })
	t.Logf("%s was reset after %v, and %s started the resource after %v", victim, reset, c.resourceOwner(t), restart)
}

// resourceOwner returns the guest that runs the resource, or nil, and fails the test if there are two. A resource counts as
// running until it is stopped or QEMU has exited, so the guests' clocks play no part.
func (c cluster) resourceOwner(t *testing.T) *guest {
	t.Helper()
	idle := func(g *guest) bool { return !g.has(resourceState) || g.IsOff() }
	// The second pass drops a guest that has given up the resource during the first.
	owners := slices.DeleteFunc(slices.DeleteFunc(slices.Clone(c), idle), idle)
	if len(owners) > 1 {
		t.Fatalf("the resource runs on %v at once", owners)
	}
	if len(owners) == 0 {
		return nil
	}
	return owners[0]
}
