//go:build cluster

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

// leaseLab has three nodes with the lock service and AMF. Owners are the programs testdata/owner and testdata/owner.c. Each
// runs on node 1 and, waiting to take over, on node 2.
type leaseLab struct {
	*Cluster
	cfgtool string
	owners  map[string]string // executables by language
	names   []string          // of the owners that have been started, as LANGUAGE-MODE
}

const (
	lockService = "openais_lck"
	amfService  = "openais_amf"
	treeOwner   = "go-tree"
)

var lockOwners = []string{"go-lock", "c-lock", "c-async", "c-fork"}

func newLeaseLab(t *testing.T) *leaseLab {
	libraries := BuildLibraries(t)
	flags := []string{"-I" + filepath.Join(harness.Top, "include"), "-L" + libraries, "-Wl,--disable-new-dtags,-rpath," + libraries}
	l := &leaseLab{cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), owners: map[string]string{
		"go": BuildGo(t, "tests/netns/testdata/owner"),
		"c":  compileC(t, "testdata/owner.c", flags, []string{"SaLck", "SaAmf"}),
	}}
	l.Cluster = New(t, Options{Nodes: 3, Daemon: withPlugins(t)})
	l.boot()
	return l
}

func (l *leaseLab) boot() {
	l.Start()
	l.WaitRing(patience)
	l.load(lockService)
}

func (l *leaseLab) load(service string) {
	for _, n := range l.Nodes {
		n.Exec(l.cfgtool, "--load", service)
	}
}

func (l *leaseLab) logPath(name string, node int) string {
	return filepath.Join(l.Dir(), fmt.Sprintf("%s.%d.log", name, node))
}

func (l *leaseLab) spawn(name string, node int, argument string) *Proc {
	language, mode, _ := strings.Cut(name, "-")
	return l.Node(node).Spawn(name, l.owners[language], mode, l.logPath(name, node), argument)
}

type ownerEvent struct {
	at    time.Time
	token uint64
}

// find returns the last occurrence of an event.
func (l *leaseLab) find(name string, node int, event string) (e ownerEvent, found bool) {
	log, _ := os.ReadFile(l.logPath(name, node))
	for line := range strings.Lines(string(log)) {
		var ns int64
		if _, err := fmt.Sscanf(line, event+" %d %d\n", &ns, &e.token); err == nil {
			e.at, found = time.Unix(0, ns), true
		}
	}
	return e, found
}

func (l *leaseLab) await(name string, node int, event string) (e ownerEvent) {
	l.t.Helper()
	l.Eventually(patience, func() error {
		var found bool
		if e, found = l.find(name, node, event); !found {
			return fmt.Errorf("%s on node %d has not logged %q", name, node, event)
		}
		return nil
	})
	return e
}

func (l *leaseLab) startLocks() {
	for _, name := range lockOwners {
		l.spawn(name, 1, name)
	}
	for _, name := range lockOwners {
		l.await(name, 1, "owns")
		l.spawn(name, 2, name)
	}
	l.await("go-lock", 1, "wanted")
	l.await("c-lock", 1, "wanted")
	l.names = append(l.names, lockOwners...)
}

// startComponents starts an application for each name. AMF starts the components of treeOwner, and the test the others.
func (l *leaseLab) startComponents(names ...string) {
	conf := "safAmfCluster = c {\nsaAmfClusterStartupTimeout = 60000\n"
	for _, n := range l.Nodes {
		conf += fmt.Sprintf("safAmfNode = %s {\nsaAmfNodeClmNode = %[1]s\n}\n", n.Name)
	}
	for _, name := range names {
		conf += fmt.Sprintf("safApp = %s {\nsafSg = g {\n", name)
		for node := 1; node <= 2; node++ {
			conf += fmt.Sprintf("safSu = u%d {\nsaAmfSUHostedByNode = %s\nsafComp = p {\nsaAmfCompCsTypes {\nw\n}\n", node, l.Node(node).Name)
			if name == treeOwner {
				conf += fmt.Sprintf("saAmfCompInstantiateCmd = %s\nsaAmfCompInstantiateCmdArgv = tree %s %s/flock\n",
					l.owners["go"], l.logPath(name, node), l.Dir())
			}
			conf += "}\n}\n"
		}
		conf += "}\nsafSi = s {\nsafCsi = x {\nsaAmfCSTypeName = w\n}\n}\nsafCSType = w {\n}\n}\n"
	}
	for _, n := range l.Nodes {
		if err := os.WriteFile(filepath.Join(n.Dir(), "etc/amf.conf"), []byte(conf+"}\n"), 0o644); err != nil {
			l.t.Fatal(err)
		}
	}
	l.load(amfService)
	for _, name := range names {
		for node := 1; node <= 2 && name != treeOwner; node++ {
			l.spawn(name, node, fmt.Sprintf("safComp=p,safSu=u%d,safSg=g,safApp=%s", node, name))
		}
	}
	for _, name := range names {
		l.await(name, 1, "owns")
		l.await(name, 2, "standby")
	}
	if slices.Contains(names, treeOwner) && !l.treeRuns() {
		l.t.Fatal("the active component has left no background process")
	}
	l.names = append(l.names, names...)
}

func (l *leaseLab) treeRuns() bool {
	f, err := os.Open(filepath.Join(l.Dir(), "flock"))
	if err != nil {
		l.t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	return unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == unix.EWOULDBLOCK
}

// pids returns the processes of services on node 1.
func (l *leaseLab) pids(services ...string) (pids []string) {
	for _, service := range services {
		pids = append(pids, serviceLab{Cluster: l.Cluster, node: l.Node(1), cfgtool: l.cfgtool}.pid(service))
	}
	return pids
}

func (l *leaseLab) signal(name string, pids ...string) {
	l.Node(1).Exec("/bin/sh", "-c", "kill -"+name+" "+strings.Join(pids, " "))
}

// checkFailover verifies that each owner on node 1 has ended before that on node 2 begins, with a greater token.
func (l *leaseLab) checkFailover() {
	l.t.Helper()
	for _, name := range l.names {
		first, second := l.await(name, 1, "owns"), l.await(name, 2, "owns")
		if first.token == 0 || second.token <= first.token {
			l.t.Errorf("%s: token %d is followed by %d", name, first.token, second.token)
		}
		if name == treeOwner {
			if _, found := l.find(name, 2, "conflict"); found {
				l.t.Errorf("%s: a background process has outlived the failover", name)
			}
			continue
		}
		margin := second.at.Sub(l.await(name, 1, "lost").at)
		if l.t.Logf("%s was notified %v before the next grant", name, margin); margin <= 0 {
			l.t.Errorf("%s had two owners", name)
		}
	}
}

func TestLeaseFailover(t *testing.T) {
	t.Parallel()
	hang := func(l *leaseLab) { l.signal("STOP", l.pids(lockService, amfService)...) }
	for _, c := range []struct {
		name  string
		long  bool
		fault func(*leaseLab)
	}{
		{"killed service", false, func(l *leaseLab) { l.signal("KILL", l.pids(lockService, amfService)...) }},
		{"hung service and partition", false, func(l *leaseLab) {
			hang(l)
			l.Partition([]int{1}, []int{2, 3})
		}},
		{"paused daemon", true, func(l *leaseLab) { l.Node(1).Pause() }},
		{"hung service", true, hang},
		{"partition", true, func(l *leaseLab) { l.Partition([]int{1}, []int{2, 3}) }},
		{"unloaded services", true, func(l *leaseLab) {
			l.Node(1).Exec(l.cfgtool, "--unload", lockService)
			l.Node(1).Exec(l.cfgtool, "--unload", amfService)
		}},
		{"killed daemon", true, func(l *leaseLab) { l.Node(1).Kill() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.long {
				harness.Require(t, harness.Long)
			}
			l := newLeaseLab(t)
			l.startLocks()
			l.startComponents(treeOwner)
			c.fault(l)
			l.checkFailover()
			l.await("c-lock", 1, "finalized")
		})
	}
}

// The keepers hang too, so only the libraries can end the assignments.
func TestLeaseOfComponentsStartedByHand(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	l := newLeaseLab(t)
	l.startComponents("go-amf", "c-amf")
	service := l.pids(amfService)[0]
	l.signal("STOP", service, l.Node(1).Exec("/bin/sh", "-c", "echo $(cat /proc/"+service+"/task/*/children)"))
	l.Partition([]int{1}, []int{2, 3})
	l.checkFailover()
}

func TestLeaseSurvivesAnotherNodesDeath(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	l := newLeaseLab(t)
	l.startLocks()
	l.startComponents(treeOwner, "go-amf", "c-amf")
	l.Node(3).PowerOff()
	l.WaitRing(patience, 1, 2)
	l.checkUndisturbed()
}

// checkUndisturbed waits for longer than a lease.
func (l *leaseLab) checkUndisturbed() {
	l.t.Helper()
	before := time.Now()
	time.Sleep(8 * time.Second)
	for _, name := range l.names {
		_, lost := l.find(name, 1, "lost")
		if _, moved := l.find(name, 2, "owns"); lost || moved || l.await(name, 1, "owns").at.After(before) {
			l.t.Errorf("%s has lost its ownership", name)
		}
	}
}

func TestTokensIncreaseAcrossRestartOfAllNodes(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	l := newLeaseLab(t)
	highest := map[string]uint64{}
	for range 2 {
		l.startLocks()
		l.startComponents(treeOwner)
		for _, n := range l.Nodes {
			n.PowerOff()
		}
		for _, name := range l.names {
			first := l.await(name, 1, "owns")
			if first.token <= highest[name] {
				t.Errorf("%s: token %d follows %d", name, first.token, highest[name])
			}
			second, _ := l.find(name, 2, "owns")
			highest[name] = max(first.token, second.token)
			for node := 1; node <= 2; node++ {
				_ = os.Remove(l.logPath(name, node)) // a waiter may have none
			}
		}
		l.names = nil
		l.boot()
	}
}

// Holders keep their locks through a rollback to the release without leases and the upgrade from it, and are protected again.
func TestLeaseAcrossReplacement(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	released := release.Program(t, release.Second, runnerPackage)
	l := newLeaseLab(t)
	l.startLocks()
	l.await("go-lock", 1, "limited=true")
	current := BuildGo(t, runnerPackage)
	for _, program := range []string{current, released, current} {
		l.Node(1).Exec(l.cfgtool, "--replace", lockService, program)
		l.checkUndisturbed()
	}
	if rollback := l.await("go-lock", 1, "limited=false"); l.await("go-lock", 1, "limited=true").at.Before(rollback.at) {
		t.Error("the lock has no lease after the upgrade")
	}
	l.signal("STOP", l.pids(lockService)...)
	l.Partition([]int{1}, []int{2, 3})
	l.checkFailover()
}

func TestLockCallsReturnWhileTheServiceHangs(t *testing.T) {
	t.Parallel()
	const name = "go-contract"
	l := newLeaseLab(t)
	l.Node(1).Exec(l.cfgtool, "--load", amfService)
	p, services := l.spawn(name, 1, name), l.pids(lockService, amfService)
	l.await(name, 1, "owns")
	l.signal("STOP", services...)
	await.Eventually(t, time.Minute, await.Stopped(slices.Concat(l.Node(1).ServicePIDs(lockService), l.Node(1).ServicePIDs(amfService))...))
	p.Signal(unix.SIGUSR1)
	l.await(name, 1, "returned")
	l.signal("CONT", services...)
	p.Signal(unix.SIGUSR1)
	l.await(name, 1, "again")
}

func TestOrderlyStopEndsComponentsBeforeFailover(t *testing.T) {
	t.Parallel()
	l := newLeaseLab(t)
	l.startComponents(treeOwner)
	l.Node(1).Exec(l.cfgtool, "--unload", amfService)
	l.checkFailover()
}
