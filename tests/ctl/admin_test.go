//go:build system

package ctl

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
	"github.com/corosync-go/corosync/tests/seed"
)

const (
	machines   = 5
	production = "prod"
	leastNodes = 2
	// filler takes the free space of a state directory, which has the size diskSize.
	filler, diskSize = "/var/lib/corosync/filler", "128m"
	// checkEvery is the number of operations after which everything is repaired and checked.
	checkEvery = 25
	// commandTimeout ends a command that waits for a node which the administrator has cut off.
	commandTimeout = 45 * time.Second
)

// TestAdministrator lets a seeded administrator run corosyncctl on real nodes, beside power cuts, partitions, full disks, and
// reused and restored machines and witnesses. It accepts no risk but two_node, and follows the runbooks. No acknowledged write may be lost, no two
// owners of a lock may coexist, nor two quorums without two_node, and every node must be able to start again.
//
// OPERATIONS is their number in each seed. RELEASE=commit runs the programs of an earlier release.
func TestAdministrator(t *testing.T) {
	netns.Need(t, "corosync-qdevice", "corosync-qnetd", "certutil")
	t.Parallel()
	operations, err := strconv.Atoi(cmp.Or(os.Getenv("OPERATIONS"), "25"))
	harness.Must(t, err)
	seed.Each(t, 1, 1, func(t *testing.T, number uint64) {
		a := newAdmin(t, number)
		a.found()
		for i := 1; i <= operations; i++ {
			if a.operate(); i%checkEvery == 0 || i == operations {
				a.check()
			}
		}
		a.restartAll()
		keys, spans := a.journals()
		if len(keys) == 0 || len(spans["Q"]) == 0 || len(spans["L"]) == 0 {
			t.Error("a client has never been served")
		}
		t.Logf("SUMMARY: %d operations, %d writes, %d owners of the lock: %v", operations, len(keys), len(spans["L"]), a.counts)
	})
}

type admin struct {
	cluster
	rnd       *rand.Rand
	on        [machines + 1]bool
	split     bool
	snapshots [machines + 1][]string // directories
	counts    map[string]int
}

func newAdmin(t *testing.T, number uint64) *admin {
	a := &admin{cluster: newMachines(t, netns.Options{Nodes: machines + witnesses, Links: 2}), rnd: rand.New(rand.NewPCG(number, 70)), counts: map[string]int{}}
	dir := t.TempDir()
	for _, pkg := range lifePrograms {
		if commit := os.Getenv("RELEASE"); commit != "" {
			netns.Install(t, dir, release.Program(t, commit, pkg))
		} else {
			netns.Install(t, dir, netns.BuildGo(t, pkg))
		}
	}
	a.usePrograms(dir)
	return a
}

func (a *admin) now() time.Duration { return netns.Now(a.t) }

func (a *admin) journal(id int) string { return filepath.Join(a.Dir(), fmt.Sprint("journal", id)) }

// run returns the output of a shell command, and whether it has succeeded. Any goroutine may call it.
func (a *admin) run(id int, format string, args ...any) (string, bool) {
	script, began := fmt.Sprintf(format, args...), a.now()
	out, err := a.Node(id).TryTimeout(commandTimeout, "", a.argv(script)...)
	a.t.Logf("[%v] n%d# %.200s (%v, %v)\n%.1200s", began.Round(time.Millisecond), id, script, err, (a.now() - began).Round(time.Millisecond), out)
	if strings.Contains(out, "panic:") {
		a.t.Errorf("VIOLATION: a panic:\n%s", out)
	}
	return out, err == nil
}

// found creates the cluster, with snapshots from the time when it was small.
func (a *admin) found() {
	for id := 1; id <= machines; id++ {
		a.sh(id, done, "mount -t tmpfs -o mode=755,size="+diskSize+" state /var/lib/corosync")
		a.boot(id, false)
	}
	a.ctl(1, done, "init --name "+production+" --link 10.77.0.1 "+quickSettings)
	a.ctl(1, done, "kv enable")
	a.sh(1, done, enableLocks)
	a.takeSnapshot(1)
	for id := 2; id <= leastNodes+a.rnd.IntN(3); id++ {
		a.ctl(id, done, a.invite(1))
	}
	a.addWitness(1)
}

// boot starts the clients of a machine, and its daemon if it has a configuration.
func (a *admin) boot(id int, daemon bool) {
	if !a.on[id] {
		a.on[id] = true
		self, err := os.Executable()
		harness.Must(a.t, err)
		env := fmt.Sprintf("export %s=%s; ", envJournal, a.journal(id))
		a.Node(id).Spawn("clients", a.argv(fmt.Sprintf("%s %s=clients exec %s", env, envRole, self))...)
		a.Node(id).Spawn("job", a.argv(fmt.Sprintf("%s while sleep 0.5; do corosyncctl lock job env %s=job %s; done", env, envRole, self))...)
	}
	if daemon && a.read(id, conf) != "" && !a.running(id) {
		if out, ok := a.run(id, "rm -f %s; corosync", filler); !ok {
			a.t.Fatalf("VIOLATION: n%d cannot start: %s", id, out)
		}
	}
}

func (a *admin) running(id int) bool {
	_, err := a.Node(id).Try("sh", "-c", `grep -qs '^Name:.corosync$' /proc/$(cat /run/corosync.pid)/status && ! grep -qs '^State:.Z' /proc/$(cat /run/corosync.pid)/status`)
	return a.on[id] && err == nil
}

func (a *admin) powerOff(id int) {
	a.on[id] = false
	a.Node(id).PowerOff()
}

func (a *admin) stopDaemon(id int) {
	if a.running(id) {
		a.run(id, "kill $(cat /run/corosync.pid)")
	}
	a.Eventually(timeout, func() error {
		if a.running(id) {
			return fmt.Errorf("the daemon of n%d does not stop", id)
		}
		return nil
	})
}

var (
	revisionLine = regexp.MustCompile(`config_revision: (\d+)`)
	nameLine     = regexp.MustCompile(`(?m)^\s*name: n(\d)$`)
)

func (a *admin) inProduction(id int) bool {
	return strings.Contains(a.read(id, conf), "cluster_name: "+production)
}

// latest returns the machine with the highest revision of the production cluster.
func (a *admin) latest() (best int) {
	highest := -1
	for id := 1; id <= machines; id++ {
		if m := revisionLine.FindStringSubmatch(a.read(id, conf)); m != nil && a.inProduction(id) {
			if n, _ := strconv.Atoi(m[1]); n > highest {
				best, highest = id, n
			}
		}
	}
	return best
}

// listed returns the machines in the nodelist of a machine's file.
func (a *admin) listed(id int) (ids []int) {
	for _, m := range nameLine.FindAllStringSubmatch(a.read(id, conf), -1) {
		ids = append(ids, int(m[1][0]-'0'))
	}
	return ids
}

func (a *admin) pick(matches func(id int) bool) int {
	for _, i := range a.rnd.Perm(machines) {
		if matches(i + 1) {
			return i + 1
		}
	}
	return 0
}

func (a *admin) isListed(id int) bool { return slices.Contains(a.listed(a.latest()), id) }

// member returns a listed machine whose daemon is running, or 0.
func (a *admin) member(except int) int {
	return a.pick(func(id int) bool { return id != except && a.isListed(id) && a.inProduction(id) && a.running(id) })
}

func (a *admin) join(id, via int) bool {
	var r struct{ Token string }
	out, _ := a.run(via, "corosyncctl invite --json --expires 1m")
	if json.Unmarshal([]byte(out), &r) != nil || r.Token == "" {
		return false
	}
	_, ok := a.run(id, "echo %s | corosyncctl join -", r.Token)
	return ok
}

// repair ends all faults, and completes what they have interrupted, until the listed nodes are one healthy ring.
func (a *admin) repair() {
	a.Heal()
	a.split = false
	a.bootWitnesses()
	for id := 1; id <= machines; id++ {
		a.Node(id).Exec("rm", "-f", filler)
	}
	for deadline := time.Now().Add(3 * time.Minute); ; {
		problem := a.repairStep()
		if problem == "" {
			break
		}
		if a.t.Logf("repair: %s", problem); time.Now().After(deadline) {
			a.run(a.latest(), "corosyncctl status")
			a.t.Fatalf("VIOLATION: the cluster does not recover: %s", problem)
		}
	}
	for id := 1; id <= machines; id++ {
		if a.boot(id, false); !a.isListed(id) && a.inProduction(id) { // it was down at its removal
			a.forget(id)
		}
	}
}

// forget does by hand what the administrator is told to do with a machine that has left its cluster.
func (a *admin) forget(id int) {
	a.stopDaemon(id)
	a.run(id, "rm -f /etc/corosync/corosync.conf")
}

var pendingNode = regexp.MustCompile(`name: n(\d)\n[^}]*pending: (join|remove)`)

func (a *admin) repairStep() (problem string) {
	for _, id := range a.listed(a.latest()) {
		a.boot(id, a.inProduction(id))
	}
	via := a.latest()
	a.boot(via, true)
	if m := pendingNode.FindStringSubmatch(a.read(via, conf)); m != nil {
		id := int(m[1][0] - '0')
		time.Sleep(time.Second)
		if via = a.member(id); via != 0 {
			a.run(via, "corosyncctl remove n%d", id)
		}
		return m[0]
	}
	ids := a.listed(via)
	var status struct {
		Quorate bool
		Nodes   []struct {
			Name   string
			Member bool
		}
	}
	for range 20 {
		out, _ := a.Node(via).Try(a.argv("corosyncctl status --json 2>/dev/null")...)
		_ = json.Unmarshal([]byte(out), &status) // a stalled ring may give none
		if len(status.Nodes) > 0 && !strings.Contains(fmt.Sprint(status), "false") &&
			!slices.ContainsFunc(ids, func(id int) bool { return a.read(id, conf) != a.read(via, conf) }) {
			return a.awaitServices(ids)
		}
		if time.Sleep(500 * time.Millisecond); a.latest() != via || slices.ContainsFunc(ids, func(id int) bool { return !a.running(id) }) {
			break
		}
	}
	for _, n := range status.Nodes {
		if id := int(n.Name[1] - '0'); !n.Member && a.latest() == via {
			a.boot(id, false)
			a.join(id, via)
		}
	}
	return fmt.Sprintf("n%d sees %+v", via, status)
}

func (a *admin) awaitServices(ids []int) (problem string) {
	if !strings.Contains(a.read(ids[0], conf), "corosync_kv") {
		a.run(ids[0], "corosyncctl kv enable")
		return "the store was disabled"
	}
	for _, id := range ids {
		if out, err := a.Node(id).Try(a.argv("corosyncctl kv status --timeout 5")...); err != nil {
			time.Sleep(500 * time.Millisecond)
			return fmt.Sprintf("n%d: %s", id, out)
		}
	}
	return ""
}

func (a *admin) check() {
	a.repair()
	acknowledged, spans := a.journals()
	var stored string
	a.Eventually(timeout, func() (err error) {
		stored, err = a.Node(a.latest()).Try(a.argv("corosyncctl kv list --keys-only")...)
		return err
	})
	a.judge(acknowledged, strings.Fields(stored), spans)
	a.checkWitness()
}

// restartAll shows that each node can start with the files that the transactions have left.
func (a *admin) restartAll() {
	for _, id := range a.listed(a.latest()) {
		a.stopDaemon(id)
	}
	a.check()
}
