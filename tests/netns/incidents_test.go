//go:build system

package netns

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

func (l *incidentLab) ours() []*Node {
	return slices.DeleteFunc(slices.Clone(l.Nodes), func(n *Node) bool { return n.Daemon.Name == "c" })
}

// recent returns a node's incidents of the current round, other than joins.
func (l *incidentLab) recent(n *Node) (list []ipcmsg.Incident, last uint64, err error) {
	out, err := n.Try(l.status, "--incidents", "--json")
	if err == nil {
		err = json.Unmarshal([]byte(out), &list)
	}
	if err != nil || len(list) == 0 {
		return nil, 0, fmt.Errorf("%s: %v: %s", n.Name, err, out)
	}
	last = list[0].ID
	return slices.DeleteFunc(list, func(x ipcmsg.Incident) bool { return x.ID <= l.seen[n.ID] || x.Cause == ipcmsg.CauseJoin }), last, nil
}

// named reports whether each of our nodes has named a cause in this round.
func (l *incidentLab) named(cause string) error {
	for _, n := range l.ours() {
		list, _, err := l.recent(n)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(list, func(x ipcmsg.Incident) bool { return x.Cause == cause }) {
			text, _ := n.Try(l.status, "--incidents", "--since=2m")
			return fmt.Errorf("%s has no incident with the cause %s:\n%s", n.Name, cause, text)
		}
	}
	return nil
}

// concluded is recent, once the node has finished its probes.
func (l *incidentLab) concluded(n *Node) (list []ipcmsg.Incident, last uint64) {
	l.t.Helper()
	l.Eventually(patience, func() (err error) {
		list, last, err = l.recent(n)
		if err == nil && slices.ContainsFunc(list, func(x ipcmsg.Incident) bool { return x.Pending }) {
			err = fmt.Errorf("%s is still probing", n.Name)
		}
		return err
	})
	return list, last
}

// endRound waits for the probes, and fails on a membership change with another cause than the allowed ones or unknown.
// Near misses are exempt, because a busy test machine does pause daemons.
func (l *incidentLab) endRound(allowed ...string) {
	l.t.Helper()
	for _, n := range l.ours() {
		list, last := l.concluded(n)
		for _, x := range list {
			l.t.Logf("%s: %s, %d ms: %s", n.Name, x.Kind, x.Outage, x.Summary)
			causes := []string{x.Cause}
			if x.Cause == ipcmsg.CauseMultiple {
				causes = nil
			}
			for _, d := range x.Left {
				causes = append(causes, d.Cause)
			}
			for _, cause := range causes {
				busy := x.Kind == ipcmsg.IncidentNearMiss && cause == ipcmsg.CausePause
				// Loss can also end in a quarantine, before the probes have a result.
				vague := cause == ipcmsg.CauseUnknown || cause == ipcmsg.CauseUnreliable && slices.Contains(allowed, ipcmsg.CausePacketLoss)
				if !vague && !busy && !slices.Contains(allowed, cause) {
					l.t.Errorf("%s gives the wrong cause %s: %+v", n.Name, cause, x)
				}
			}
		}
		l.seen[n.ID] = last
	}
}

func (l *incidentLab) others(victim *Node) (ids []int) {
	for _, n := range l.Nodes {
		if n != victim {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func (l *incidentLab) blackHole(n *Node) {
	n.DropInbound() // skips without nf_tables
	if err := n.DropLarge(1000); err != nil {
		l.t.Fatal(err)
	}
}

func (l *incidentLab) waitGone(victim *Node) { l.WaitRing(patience, l.others(victim)...) }

// The token still passes a node that receives no large messages, so its last visit says nothing about the outage.
func TestOutageIncludesTheStall(t *testing.T) {
	t.Parallel()
	l := newIncidentLab(t, Options{Transport: UDPU})
	l.RecordAll(Load{Rate: 50, Size: "3000"})[0].WaitDelivered(100, patience)
	l.blackHole(l.Node(3))
	l.waitGone(l.Node(3))
	l.Eventually(patience, func() error {
		const detection = 1650 + 1980 // token and consensus
		list, _, err := l.recent(l.Node(1))
		if !slices.ContainsFunc(list, func(x ipcmsg.Incident) bool { return len(x.Left) > 0 && x.Outage >= detection*9/10 }) {
			return fmt.Errorf("%v: %+v", err, list)
		}
		return nil
	})
}

// until repeats a check during a fault whose effect is a matter of chance.
func (l *incidentLab) until(cause string) {
	l.Eventually(2*patience, func() error { return l.named(cause) })
}

func (l *incidentLab) removeFromNodelist(victim *Node) {
	conf := l.Opt.Conf()
	at := strings.Index(conf, "name: "+victim.Name+"\n")
	begin, end := strings.LastIndex(conf[:at], "node {"), at+strings.Index(conf[at:], "}")+1
	reload := func(text string) {
		for _, id := range l.others(victim) {
			if err := l.Node(id).WriteConf(text); err != nil {
				l.t.Fatal(err)
			}
		}
		l.Node(l.others(victim)[0]).Exec(l.cfgtool, "-R")
	}
	reload(conf[:begin] + conf[end:])
	l.waitGone(victim)
	reload(conf)
}

// causes stage a fault at a victim, and end it again.
var causes = []struct {
	name, cause string
	knetOnly    bool
	stage       func(l *incidentLab, victim *Node)
}{
	{"stop", ipcmsg.CauseCleanStop, false, func(l *incidentLab, n *Node) { n.Stop(); l.waitGone(n); n.Start() }},
	{"crash", ipcmsg.CauseDaemonCrash, false, func(l *incidentLab, n *Node) { n.Kill(); l.waitGone(n); n.Start() }},
	{"crash and fencing", ipcmsg.CauseDaemonCrash, false, func(l *incidentLab, n *Node) { n.Kill(); l.waitGone(n); n.PowerOff(); n.Start() }},
	{"reboot", ipcmsg.CauseHostReboot, false, func(l *incidentLab, n *Node) { n.PowerOff(); l.waitGone(n); n.Start() }},
	{"pause", ipcmsg.CausePause, false, func(l *incidentLab, n *Node) { n.Pause(); l.waitGone(n); n.Resume() }},
	{"interface", ipcmsg.CauseInterfaceDown, false, func(l *incidentLab, n *Node) {
		l.SetLink(0, n.ID, false)
		l.waitGone(n)
		l.SetLink(0, n.ID, true)
	}},
	{"loss", ipcmsg.CausePacketLoss, false, func(l *incidentLab, n *Node) {
		n.DropInbound(DropRule{Percent: 88}) // an idle ring survives less
		for _, witness := range l.ours() {   // the loss must outlast the probes of each
			l.Eventually(2*patience, func() error {
				if list, _, err := l.recent(witness); err != nil || !slices.ContainsFunc(list, func(x ipcmsg.Incident) bool { return x.Failure() && !x.Pending }) {
					return fmt.Errorf("the ring has survived so far: %v", err)
				}
				return nil
			})
		}
		n.DropInbound()
	}},
	{"partial partition", ipcmsg.CausePartialPartition, false, func(l *incidentLab, n *Node) {
		peer := l.Node(n.ID%len(l.Nodes) + 1)
		n.DropInbound(DropRule{From: peer.IP(0), Percent: 100})
		peer.DropInbound(DropRule{From: n.IP(0), Percent: 100})
		l.ours()[0].WaitLog("A new membership", len(l.ours()[0].ReadLog()), patience)
		time.Sleep(4 * time.Second)
		n.DropInbound()
		peer.DropInbound()
	}},
	{"partition", ipcmsg.CausePartition, false, func(l *incidentLab, n *Node) {
		l.Partition([]int{n.ID}, l.others(n))
		l.waitGone(n)
		l.WaitRing(patience, n.ID)
		l.Heal()
	}},
	{"MTU black hole", ipcmsg.CauseMTUBlackHole, false, func(l *incidentLab, n *Node) {
		load := l.RecordAll(Load{Rate: 50, Size: "3000"})
		load[0].WaitDelivered(100, patience)
		l.blackHole(n)
		sender := l.ours()[(slices.Index(l.ours(), n)+1)%len(l.ours())]
		sender.WaitLog(`Incident \d+.*MTU black hole`, len(sender.ReadLog()), 2*patience)
		for _, prober := range l.ours() { // an eviction during the stall starts probes of its own
			l.concluded(prober)
		}
		n.DropInbound()
		for _, r := range load {
			r.Crash()
		}
	}},
	{"wrong key", ipcmsg.CauseConfigMismatch, true, func(l *incidentLab, n *Node) {
		if n.Daemon.Name != "c" { // this release would refuse to activate the key
			n.Exec(l.cfgtool, "--replace", release.Program(l.T(), release.Third, "daemon/cmd/corosync"))
			defer func() {
				l.WaitRing(patience)
				n.Exec(l.cfgtool, "--replace", n.Daemon.Path)
			}()
		}
		l.setKey(n, "x")
		l.Node(l.others(n)[0]).Exec(l.cfgtool, "-R")
		l.waitGone(n)
		l.until(ipcmsg.CauseConfigMismatch)
		l.setKey(n, "k")
		n.Exec(l.cfgtool, "-R")
	}},
	{"kill request", ipcmsg.CauseAdminRemoval, false, func(l *incidentLab, n *Node) {
		l.Node(l.others(n)[0]).Exec(l.cfgtool, "-k", fmt.Sprint(n.ID))
		l.waitGone(n)
		n.Proc().Wait(patience)
		n.Start()
	}},
	{"nodelist removal", ipcmsg.CauseAdminRemoval, false, (*incidentLab).removeFromNodelist},
}

// keysFor turns off the relay, which would mask a partial partition. A change at runtime would apply only a second later.
func keysFor(cause string) []KV {
	if cause == ipcmsg.CausePartialPartition {
		return []KV{{Key: "knet_relay", Value: "off"}}
	}
	return nil
}

func incidentRounds() int {
	if harness.Has(harness.Long) {
		return 5
	}
	return 1
}

// Every node names each staged cause afterwards, and no other.
func TestIncidentCauses(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{Knet, UDPU} {
		for _, f := range causes {
			if transport != Knet && (f.knetOnly || incidentRounds() == 1 && f.cause != ipcmsg.CauseMTUBlackHole) {
				continue
			}
			t.Run(transport+"/"+f.name, func(t *testing.T) {
				t.Parallel()
				l := newIncidentLab(t, Options{Transport: transport, Totem: keysFor(f.cause)})
				for round := range incidentRounds() {
					f.stage(l, l.Node(3-round%3))
					l.WaitRing(patience)
					l.Eventually(patience, func() error { return l.named(f.cause) })
					l.endRound(f.cause)
					if f.cause == ipcmsg.CauseMTUBlackHole && transport == Knet && round+1 < incidentRounds() {
						l.restartAll() // finds the full MTU again at once
					}
				}
			})
		}
	}
}

func (l *incidentLab) restartAll() {
	for _, n := range l.Nodes {
		n.Stop()
	}
	l.UpAndFormed(formTimeout)
	l.endRound(ipcmsg.CauseCleanStop)
}

// With an upstream node as the victim or as a witness, a cause may be unknown but is never wrong.
func TestIncidentsBesideUpstream(t *testing.T) {
	t.Parallel()
	Need(t, CDaemon().Path)
	for _, f := range causes {
		if incidentRounds() == 1 && !slices.Contains([]string{"stop", "crash"}, f.name) {
			continue
		}
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			l := newIncidentLab(t, Options{Transport: Knet, Totem: keysFor(f.cause), Daemons: []Daemon{GoDaemon(t), CDaemon(), GoDaemon(t)}})
			for _, victim := range []int{3, 2} {
				if victim == 2 && f.name == "loss" { // staging it reads the victim's history
					l.Node(2).DropInbound(DropRule{Percent: 70})
					l.until(f.cause)
					l.Node(2).DropInbound()
				} else {
					f.stage(l, l.Node(victim))
				}
				l.WaitRing(2 * patience)
				if victim == 3 && f.name == "crash" && !strings.Contains(l.Node(2).ReadLog(), "Failed to receive the leave message. failed: 3") {
					t.Error("the upstream node has not logged the crash as a failure")
				}
				if victim == 2 && f.cause == ipcmsg.CauseCleanStop {
					l.endRound(ipcmsg.CauseDaemonExit)
				} else {
					l.endRound(f.cause)
				}
			}
		})
	}
}

// A node that is fenced after it lost its network does not blame the reboot. The outage has its true length, and the history
// survives restarts and live upgrades.
func TestIncidentHistory(t *testing.T) {
	t.Parallel()
	l := newIncidentLab(t, Options{Transport: Knet})
	witness, victim := l.Node(1), l.Node(3)
	l.SetLink(0, 3, false)
	l.waitGone(victim)
	victim.PowerOff()
	victim.Start()
	l.WaitRing(patience)
	l.Eventually(patience, func() error { return l.named(ipcmsg.CauseInterfaceDown) })
	list, _, err := l.recent(witness)
	i := slices.IndexFunc(list, func(x ipcmsg.Incident) bool { return x.Failure() })
	const detection = 1650 + 1980 // token and consensus
	if err != nil || i < 0 || list[i].Cause != ipcmsg.CauseInterfaceDown || list[i].Outage < detection*9/10 || list[i].Left[0].Returned == nil {
		t.Fatalf("%v: %+v", err, list)
	}
	witness.WaitLog(`Incident \d+.*: n3 left: interface down on n3\. Outage of \d\.\d s at 2\d{3}-`, 0, patience)

	victim.Pause()
	time.Sleep(1200 * time.Millisecond)
	victim.Resume()
	l.Eventually(patience, func() error { return l.named(ipcmsg.CausePause) })

	kept := func(when string) {
		t.Helper()
		if out := witness.Exec(l.status, "--incidents", "--node", "n3"); !strings.Contains(out, "n3 left: interface down on n3") {
			t.Errorf("%s, the history is:\n%s", when, out)
		}
	}
	witness.Exec(l.cfgtool, "--replace")
	kept("after a live upgrade")
	witness.Stop()
	kept("while the daemon is stopped")
	witness.Start()
	l.WaitRing(patience)
	kept("after a restart")
	l.Eventually(patience, func() error { return l.named(ipcmsg.CauseCleanStop) })
}
