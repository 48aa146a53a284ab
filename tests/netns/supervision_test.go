//go:build cluster

package netns

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// supervisionLab is a cluster of three nodes with the example key-value service.
type supervisionLab struct {
	*Cluster
	kv, cfgtool, cmapctl, status string
}

func newSupervisionLab(t *testing.T, options Options) supervisionLab {
	Need(t, "corosync-quorumtool")
	l := supervisionLab{
		kv:      BuildGo(t, "libcorosync-go/component/example/kv"),
		cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"),
		cmapctl: BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl"),
		status:  BuildGo(t, "libcorosync-go/cmd/corosync-status"),
	}
	options.Nodes, options.Daemon = 3, GoDaemon(t)
	options.Tail += fmt.Sprintf("service {\n\tname: kv\n\tprogram: %s\n}\n", l.kv)
	l.Cluster = New(t, options)
	l.Start()
	l.await(1, 0, "", l.kv, "set", "key", "first")
	for id := 1; id <= 3; id++ {
		l.await(id, 0, "first", l.kv, "get", "key")
	}
	return l
}

// await repeats a command until it has that exit code and output.
func (l supervisionLab) await(id, code int, want string, argv ...string) {
	l.t.Helper()
	l.Eventually(patience, func() error {
		if out, err := l.Node(id).Try(argv...); ExitCode(err) != code || !strings.Contains(out, want) {
			return fmt.Errorf("node %d: %q: want exit code %d and %q, got %d:\n%s", id, argv, code, want, ExitCode(err), out)
		}
		return nil
	})
}

func (l supervisionLab) servicePID(id int) string {
	l.t.Helper()
	_, pid, _ := strings.Cut(l.Node(id).Exec(l.cmapctl, "-g", "runtime.components.kv.pid"), "= ")
	return strings.TrimSpace(pid)
}

func (l supervisionLab) signalService(id int, signal string) {
	l.t.Helper()
	pid := l.servicePID(id)
	if pid == "0" {
		l.t.Fatalf("the service has no process on node %d", id)
	}
	l.Node(id).Exec("sh", "-c", "kill -"+signal+" "+pid)
}

func TestHungServiceIsRestarted(t *testing.T) {
	t.Parallel()
	l := newSupervisionLab(t, Options{})
	healthy := l.servicePID(1)
	l.signalService(3, "STOP")
	l.await(3, 0, "kv: not responding", l.cfgtool, "--components")
	l.await(1, 1, "service-hung: service kv on n3", l.status, "--check")
	l.Node(3).Exec(l.cfgtool, "--replace") // the new daemon takes over the watchdog
	l.Node(3).WaitLog("service kv: killing process", 0, patience)
	l.await(1, 0, "", l.kv, "set", "key", "second")
	l.await(3, 0, "second", l.kv, "get", "key")
	if out, _ := l.Node(1).Try(l.status, "--check"); strings.Contains(out, "service-") || l.servicePID(1) != healthy {
		t.Errorf("node 1 had process %s and has %s; status:\n%s", healthy, l.servicePID(1), out)
	}
}

func TestShutdownWaitsForService(t *testing.T) {
	t.Parallel()
	l := newSupervisionLab(t, Options{
		Quorum: []KV{{Key: "provider", Value: "arbiter"}},
		Tail: fmt.Sprintf("service {\n\tname: arbiter\n\tprogram: %s\n}\narbiter {\n\tdirectory: %s\n}\n",
			BuildGo(t, "libcorosync-go/component/example/arbiter"), t.TempDir()),
	})
	n := l.Node(3)
	l.signalService(3, "STOP")
	n.Exec(l.cfgtool, "-H")
	_, offset := n.WaitLog("service kv: stopping before the node leaves", 0, patience)
	l.await(3, 1, "shutting down", l.cfgtool, "--replace")
	l.await(3, 1, "shutting down", l.cfgtool, "--load", "other", l.kv)
	if _, exited := n.Proc().Wait(time.Second); exited {
		t.Fatal("the daemon has exited before its service")
	}
	if st, err := n.Status(); err != nil || st.Fields["Nodes"] != "3" || st.Fields["Quorate"] != "Yes" {
		t.Fatalf("while the service is stopping: %v\n%s", err, st.Text)
	}
	l.signalService(3, "CONT")
	if code, exited := n.Proc().Wait(patience); !exited || code != 0 || strings.Contains(n.ReadLog()[offset:], "was killed") {
		t.Errorf("exited: %v, status %d; log:\n%s", exited, code, n.ReadLog()[offset:])
	}
}

func TestForcePrimary(t *testing.T) {
	t.Parallel()
	l := newSupervisionLab(t, Options{})
	l.await(1, 1, "not waiting", l.cfgtool, "--force-primary", "kv")

	// Node 2 is left with the only copy of a write.
	l.Partition([]int{1}, []int{2, 3})
	l.WaitRing(patience, 2, 3)
	l.await(2, 0, "", l.kv, "set", "key", "second")
	l.Partition([]int{1}, []int{2}, []int{3})
	l.WaitQuorate(patience, false, 2, 3)
	l.signalService(3, "KILL")
	l.Node(3).WaitLog("service kv: process .* exited", 0, patience)
	l.Partition([]int{1, 3}, []int{2})
	l.await(1, 0, "kv: waiting for node 2,", l.cfgtool, "--components")
	l.await(3, 1, "service-waiting: service kv is waiting for n2", l.status, "--check")
	l.await(1, 1, "waiting for node 2", l.kv, "set", "key", "refused")

	l.await(1, 0, "done: kv", l.cfgtool, "--force-primary", "kv")
	l.await(3, 0, "first", l.kv, "get", "key")
	l.await(1, 0, "", l.kv, "set", "key", "third")
	l.Heal()
	l.await(2, 0, "third", l.kv, "get", "key")
	l.await(2, 0, "kv: a diverged state was saved to ", l.cfgtool, "--components")
}
