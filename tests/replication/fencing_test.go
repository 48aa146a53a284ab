//go:build cluster

package replication

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/libcorosync-go/fence"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestFencingLinkCuts cuts the link of a two-node cluster under load. Each node in turn is the preferred one.
func TestFencingLinkCuts(t *testing.T) {
	t.Parallel()
	if !harness.Has(harness.Long) {
		linkCuts(t, 2, false)
		return
	}
	for name, durable := range map[string]bool{"memory": false, "durable": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			linkCuts(t, 30, durable)
		})
	}
}

func linkCuts(t *testing.T, cuts int, durable bool) {
	f := newFencedCluster(t, 2, serviceSections(durable)+fenceSection)
	f.startLoad()
	for cut := range cuts {
		survivor, victim := f.Nodes[cut%2], f.Nodes[1-cut%2]
		f.configure("prefer: "+survivor.Name, labDevice)
		f.awaitHolder(f.Nodes...)
		f.Partition([]int{1}, []int{2})
		request := f.expect(survivor, victim)
		if cut%3 == 2 { // a slow device gives the victim time to act, if it would
			time.Sleep(2 * time.Second)
		}
		victim.PowerOff()
		request.result <- nil
		f.awaitProgress(survivor)
		f.awaitHolder(survivor)

		// It restarts while the link is still cut, and must neither serve nor fence.
		f.boot(victim)
		f.WaitRing(recoveryTimeout, victim.ID)
		f.awaitComponents(victim, "no quorum")
		if f.registers.Probe(victim.ID, time.Second) == nil {
			t.Fatalf("%s has acknowledged a write after its restart", victim.Name)
		}
		f.Heal()
		f.awaitHealth()
		f.expectNone()
	}
	f.awaitIncidents(f.Node(1), ipcmsg.CauseFenced, (cuts+1)/2)
	f.verify()
}

// TestFencingFailure has both devices fail on both sides of a cut: one with an error, the other by hanging.
func TestFencingFailure(t *testing.T) {
	t.Parallel()
	const password = "correct horse"
	f := newFencedCluster(t, 2, serviceSections(false)+fenceSection)
	// This agent prints its credentials and fails.
	leaky := f.Dir() + "/fence_leaky"
	f.Node(1).Exec("sh", "-c", `printf '#!/bin/sh\ncat; exit 1\n' >"$0"; chmod +x "$0"`, leaky)
	options := "\noptions {\npassword: " + password + "\n}"
	f.configure("delay: 0s\nretry_interval: 1h", "agent: "+leaky+options, labDevice+"\ntimeout: 1s\nretries: 0"+options)
	f.startLoad()
	holder := f.awaitHolder(f.Nodes...)
	other := f.Node(3 - holder.ID)

	f.Partition([]int{1}, []int{2})
	cut := time.Now()
	for _, pair := range [][2]*netns.Node{{holder, other}, {other, holder}} {
		detail := f.awaitState(pair[0], pair[1], fence.Failed)
		if !strings.Contains(detail, "exit status 1: action=reboot nodename="+pair[1].Name+" password=***") || !strings.Contains(detail, "killed after 1s") {
			t.Errorf("%s reports %q", pair[0].Name, detail)
		}
		f.awaitComponents(pair[0], "cannot fence "+pair[1].Name, fmt.Sprint("openais_lck: waiting for the fencing of node ", pair[1].ID))
		f.awaitIncidents(pair[0], ipcmsg.CauseFenceFailed, 1)
	}
	// A second ring without the other node must cost neither the lease nor the right to continue.
	cmapctl := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl")
	ring := f.WaitRing(recoveryTimeout, holder.ID)
	holder.Exec(cmapctl, "-s", "runtime.force_gather", "str", "yes")
	f.Eventually(recoveryTimeout, func() error {
		if f.WaitRing(recoveryTimeout, holder.ID) == ring {
			return errors.New("no new ring")
		}
		return nil
	})
	grants := f.journal(busyLock)
	for again := true; again; again = time.Since(cut) < 3*leaseDuration/2 {
		for _, n := range f.Nodes {
			if f.registers.Probe(n.ID, 200*time.Millisecond) == nil || f.journal(busyLock) != grants {
				t.Fatal("a service has continued without fencing")
			}
		}
	}
	f.awaitComponents(holder, "openais_lck: waiting for the fencing")
	if holder.HasNobody() {
		// Other services admit group 0.
		for service, want := range map[string]string{"openais_lck": "state fencing", ipcmsg.FenceService: "permission denied"} {
			out, _ := holder.Try("setpriv", "--reuid", "65534", "--clear-groups", netns.BuildGo(t, clientPackage), "status", service)
			if !strings.Contains(out, want) {
				t.Errorf("%s: an ordinary user got %q, want %q", service, out, want)
			}
		}
	}

	keys := holder.Exec(cmapctl)

	other.PowerOff()
	holder.Exec(installed(holder, "corosync-fence"), "confirm", other.Name)
	f.awaitProgress(holder)
	f.awaitIncidents(holder, ipcmsg.CauseFenceConfirmed, 1)
	if journal := f.journal(heldLock); strings.Count(journal, "\n") != 1 {
		t.Errorf("the survivor should have kept its lock:\n%s", journal)
	}
	if strings.Contains(holder.ReadLog()+holder.Proc().Output()+incidents(holder)+keys, password) {
		t.Error("the password has leaked")
	}

	// The confirmation does not apply to the next failure. This time the node rejoins while its agent is still running.
	for len(f.requests) > 0 { // of the agents that hung, if they came so far before they were killed
		<-f.requests
	}
	f.configure("delay: 1h\nprefer: "+holder.Name, labDevice+options)
	f.Heal()
	f.boot(other)
	f.awaitHealth()
	f.Partition([]int{1}, []int{2})
	late := f.expect(holder, other)
	if late.Options["password"] != password {
		t.Errorf("the agent has received %q", late.Options)
	}
	f.Heal()
	holder.WaitLog("stopped fencing "+other.Name, 0, recoveryTimeout)
	late.result <- nil
	f.awaitHealth()
	f.awaitIncidents(holder, ipcmsg.CauseFenced, 0)
	if out, _ := f.tool(holder, "fence", other.Name); !strings.Contains(out, fence.ErrMember.Error()) {
		t.Errorf("fencing a member: %q", out)
	}
	f.expectNone()
	f.verify()
}

// TestFencingPreferredNodeDies lets the preferred node lose power while its agent runs. The other one fences it after the delay.
func TestFencingPreferredNodeDies(t *testing.T) {
	t.Parallel()
	f := newFencedCluster(t, 2, serviceSections(false)+fenceSection)
	n1, n2 := f.Node(1), f.Node(2)
	f.configure("prefer: n3", labDevice)
	f.startLoad()
	f.awaitComponents(n2, "fence.conf: prefer names no node of the nodelist")
	f.configure("delay: 1s", labDevice)
	f.Partition([]int{1}, []int{2})
	requests := map[int]powerRequest{}
	for requests[1].result == nil {
		r := f.next()
		requests[r.From] = r
	}
	n1.PowerOff()
	if requests[2].result == nil {
		requests[2] = f.expect(n2, n1)
	}
	n2.WaitLog("waiting 1s before fencing n1", 0, recoveryTimeout)
	requests[2].result <- errors.New("busy")
	f.expect(n2, n1).result <- nil // the retry
	f.awaitProgress(n2)
	f.awaitHolder(n2)
	f.Heal()
	f.boot(n1)
	f.awaitHealth()

	// A node that stops cleanly is not fenced.
	n2.Stop()
	f.awaitState(n1, n2, fence.Stopped)
	f.awaitProgress(n1)
	n2.Start()
	f.awaitHealth()
	f.expectNone()
	f.verify()
}

// TestFencingTakeover starts four of five nodes. The fifth is fenced although nobody has seen it, through live upgrades and
// the death of the node that fences it.
func TestFencingTakeover(t *testing.T) {
	t.Parallel()
	f := newFencedCluster(t, 5, fenceSection)
	unseen := f.Node(5)
	f.configure("startup_delay: 500ms", "agent: /bin/false\nretries: 0", labDevice)
	f.Start(1, 2, 3, 4)
	f.WaitRing(recoveryTimeout, 1, 2, 3, 4)
	for _, n := range f.Nodes[:4] {
		f.awaitState(n, unseen, fence.Unfenced)
	}
	for _, n := range f.Nodes[:4] {
		n.Exec(installed(n, "corosync-cfgtool"), "--load", register.Service)
	}
	executor := f.Node(f.next().From)
	executor.WaitLog("before fencing n5: it may still be starting", 0, recoveryTimeout)

	// The agent survives a live upgrade of the daemon. After one of the service, it is started again.
	executor.Exec(installed(executor, "corosync-cfgtool"), "--replace")
	f.awaitState(executor, unseen, fence.Pending)
	f.expectNone()
	executor.Exec(installed(executor, "corosync-cfgtool"), "--replace", ipcmsg.FenceService)
	executor = f.Node(f.next().From)

	executor.PowerOff()
	targets := map[string]bool{}
	for range 2 {
		r := f.next()
		targets[r.Options["nodename"]] = true
		r.result <- nil
	}
	if !targets[unseen.Name] || !targets[executor.Name] {
		t.Errorf("fenced %v, want %s and %s", targets, unseen.Name, executor.Name)
	}
	for _, n := range f.Nodes[:4] {
		if n == executor {
			continue
		}
		if out, err := f.tool(n, "fence", unseen.Name); err != nil || !strings.Contains(out, "fence_lab") {
			t.Errorf("%s: %v: %s", n.Name, err, out)
		}
		f.awaitIncidents(n, ipcmsg.CauseFenced, 2)
		f.Eventually(recoveryTimeout, func() error {
			_, err := n.Try(netns.BuildGo(t, clientPackage), "write", "c", n.Name)
			return err
		})
	}
	f.expectNone()
}

// TestTwoNodeWithoutFencing shows that the contenders of the other tests would detect a second holder.
func TestTwoNodeWithoutFencing(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	f := newFencedCluster(t, 2, serviceSections(false))
	f.startLoad()
	f.awaitHolder(f.Nodes...)
	f.Partition([]int{1}, []int{2})
	f.Eventually(recoveryTimeout, func() error {
		if !strings.Contains(f.journal(heldLock), violation) {
			return errors.New("no second holder")
		}
		return nil
	})
}

// TestFencingThroughPacemaker cuts the link of two nodes that have no fence.conf, but a device in Pacemaker.
func TestFencingThroughPacemaker(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	const agent = "/usr/sbin/fence_dummy" // Pacemaker looks for agents only there, so the nodes mount the lab's over one
	netns.Need(t, "pacemakerd", "stonith_admin", "cibadmin", "crm_mon", agent)
	f := newFencedCluster(t, 2, serviceSections(false)+fenceSection)
	n1, n2 := f.Node(1), f.Node(2)
	if !n1.HasNobody() {
		t.Skip("skip: Pacemaker needs its own user, which a user namespace lacks")
	}
	f.startLoad()
	startPacemaker := func(n *netns.Node) {
		n.Spawn("pacemakerd", "env", "PCMK_logfacility=none", "PCMK_logfile=/var/log/pacemaker/pacemaker.log", "pacemakerd")
	}
	awaitPacemaker := func(text string) {
		for _, n := range f.Nodes {
			f.Eventually(2*recoveryTimeout, func() error {
				if out, _ := n.Try("crm_mon", "-1"); !strings.Contains(out, "Online: [ n1 n2 ]") || !strings.Contains(out, text) {
					return fmt.Errorf("%s: %s", n.Name, out)
				}
				return nil
			})
		}
	}
	for _, n := range f.Nodes {
		n.Exec("sh", "-c", `printf '#!/bin/sh\nexec %s\n' "$0" >"$1"; chmod +x "$1"; mount --bind "$1" "$2"`, lab.AgentPath, "/etc/corosync/wrapper", agent)
		startPacemaker(n)
	}
	awaitPacemaker("partition with quorum")
	n1.Exec("cibadmin", "--create", "--scope", "resources", "--xml-text", `<primitive id="power" class="stonith" type="fence_dummy">
		<instance_attributes id="a"><nvpair id="hosts" name="pcmk_host_list" value="n1 n2"/>
		<nvpair id="delay" name="pcmk_delay_base" value="n1:20s;n2:0s"/></instance_attributes></primitive>`)
	const cuts = 3
	for range cuts {
		awaitPacemaker("Started")
		f.Partition([]int{1}, []int{2})
		request := f.expect(n1, n2)
		f.awaitState(n1, n2, fence.Pending)
		if f.registers.Probe(1, time.Second) == nil || f.registers.Probe(2, time.Second) == nil {
			t.Fatal("a write was acknowledged before Pacemaker had fenced")
		}
		n2.PowerOff()
		request.result <- nil
		if detail := f.awaitState(n1, n2, fence.Fenced); !strings.Contains(detail, "Pacemaker") {
			t.Errorf("n2 was fenced %s", detail)
		}
		f.awaitProgress(n1)
		f.awaitHolder(n1)
		f.Eventually(recoveryTimeout, func() error {
			if out, _ := n1.Try("crm_mon", "-1"); !strings.Contains(out, "OFFLINE: [ n2 ]") {
				return fmt.Errorf("n2 is not offline in Pacemaker: %s", out)
			}
			return nil
		})
		f.expectNone()
		f.Heal()
		f.boot(n2)
		f.awaitHealth()
		startPacemaker(n2)
	}
	f.verify()
}
