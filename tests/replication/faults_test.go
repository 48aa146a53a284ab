//go:build linux

package replication

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
)

const (
	// longestFault is well above the 2.2 s in which the ring excludes a node.
	longestFault = 8 * time.Second
	// watchdogPause is long enough for the supervisor to kill a paused service.
	watchdogPause = 18 * time.Second
)

// fault is a kind of fault. start gets a random node, and reports whether the fault is possible now.
type fault struct {
	name  string
	start func(*injector, *netns.Node) bool
}

var faults = []fault{
	{"partition", (*injector).partition},
	{"isolate node", (*injector).isolate},
	{"kill daemon", (*injector).killDaemon},
	{"stop daemon", (*injector).stopDaemon},
	{"pause daemon", (*injector).pauseDaemon},
	{"power off", (*injector).powerOff},
	{"kill service", (*injector).killService},
	{"pause service", (*injector).pauseService},
	{"replace daemon", (*injector).replaceDaemon},
	{"replace service", (*injector).replaceService},
	{"kill all but one", (*injector).killOthers},
	{"kill all nodes", (*injector).killAll},
}

func always(f func()) func() bool {
	return func() bool { f(); return true }
}

// split replaces the current partition, if any, without healing it first.
func (in *injector) split(groups ...[]int) {
	in.active = slices.DeleteFunc(in.active, func(f activeFault) bool { return f.targets[0] == network })
	in.cluster.Partition(groups...)
	in.hold(2*time.Second+in.duration(longestFault), always(in.cluster.Heal), network)
}

func (in *injector) partition(*netns.Node) bool {
	groups := make([][]int, 2+in.random.IntN(2))
	for i, index := range in.random.Perm(len(in.cluster.Nodes)) {
		groups[i%len(groups)] = append(groups[i%len(groups)], index+1)
	}
	in.split(groups...)
	return true
}

func (in *injector) others(n *netns.Node) (ids []int) {
	for _, other := range in.cluster.Nodes {
		if other != n {
			ids = append(ids, other.ID)
		}
	}
	return ids
}

func (in *injector) isolate(n *netns.Node) bool {
	in.split([]int{n.ID}, in.others(n))
	return true
}

func (in *injector) killDaemon(n *netns.Node) bool {
	if !in.healthy(n.ID) || !in.mayDestroy(n) {
		return false
	}
	n.Kill()
	in.hold(in.duration(longestFault), always(n.Start), n.ID)
	return true
}

func (in *injector) stopDaemon(n *netns.Node) bool {
	if !in.healthy(n.ID) || !in.mayDestroy(n) || !in.responds(n) {
		return false
	}
	in.t.Logf("%s: SIGTERM", n.Name)
	n.Proc().Signal(unix.SIGTERM)
	in.hold(in.duration(longestFault), func() bool {
		if n.Running() {
			return false
		}
		n.Start()
		return true
	}, n.ID)
	return true
}

// responds reports whether the daemon has finished starting.
func (in *injector) responds(n *netns.Node) bool {
	_, err := n.Status()
	return err == nil
}

func (in *injector) pauseDaemon(n *netns.Node) bool {
	if !in.healthy(n.ID) {
		return false
	}
	n.Pause()
	in.hold(in.duration(longestFault), always(n.Resume), n.ID)
	return true
}

func (in *injector) powerOff(n *netns.Node) bool {
	if !in.healthy(n.ID) || !in.mayDestroy(n) {
		return false
	}
	n.PowerOff()
	if slices.Contains(in.replicas, n.ID) {
		startAgent(in.t, in.workload, n)
	}
	in.hold(in.duration(longestFault), always(n.Start), n.ID)
	return true
}

func signalAll(pids []int, signal unix.Signal) {
	for _, pid := range pids {
		_ = unix.Kill(pid, signal) // it may have exited
	}
}

// signalService returns the processes that it has signalled. A pause can destroy a copy too, through the watchdog.
func (in *injector) signalService(n *netns.Node, signal unix.Signal) []int {
	pids := n.ServicePIDs(register.Service)
	if len(pids) == 0 || !in.healthy(n.ID) || !in.mayDestroy(n) {
		return nil
	}
	in.t.Logf("%s: %s to the service", n.Name, unix.SignalName(signal))
	signalAll(pids, signal)
	return pids
}

// killService needs no repair, because the supervisor restarts the service.
func (in *injector) killService(n *netns.Node) bool { return in.signalService(n, unix.SIGKILL) != nil }

func (in *injector) pauseService(n *netns.Node) bool {
	if in.signalService(n, unix.SIGSTOP) == nil {
		return false
	}
	d := in.duration(longestFault)
	if in.random.IntN(6) == 0 {
		d = watchdogPause
	}
	in.hold(d, always(func() { signalAll(n.ServicePIDs(register.Service), unix.SIGCONT) }), n.ID)
	return true
}

func (in *injector) replaceDaemon(n *netns.Node) bool { return in.replace(n) }

func (in *injector) replaceService(n *netns.Node) bool {
	return slices.Contains(in.replicas, n.ID) && in.replace(n, register.Service)
}

// replace runs beside later faults on other nodes. It may fail, for example without quorum, but must not lose the node's copy.
func (in *injector) replace(n *netns.Node, operands ...string) bool {
	if !in.healthy(n.ID) || !in.responds(n) {
		return false
	}
	var out string
	result := make(chan error, 1)
	go func() {
		var err error
		out, err = n.TryTimeout(2*recoveryTimeout, "", slices.Concat([]string{in.cfgtool, "--replace"}, operands)...)
		result <- err
	}()
	in.hold(0, func() bool {
		if len(result) == 0 {
			return false
		}
		err := <-result
		in.t.Logf("%s: --replace %v: %q, error %v", n.Name, operands, out, err)
		if err != nil {
			in.counts["refused replacements"]++
		}
		return true
	}, n.ID)
	return true
}

// kill kills daemons and services at the same moment, and restarts each node after its own delay.
func (in *injector) kill(ids []int) bool {
	var pids []int
	for _, id := range ids {
		if !in.healthy(id) {
			return false
		}
		pids = append(append(pids, in.cluster.Node(id).Proc().PID()), in.cluster.Node(id).ServicePIDs(register.Service)...)
	}
	signalAll(pids, unix.SIGKILL)
	for _, id := range ids {
		n := in.cluster.Node(id)
		n.Kill()
		in.hold(in.duration(longestFault/2), always(n.Start), id)
	}
	return true
}

// killOthers lets a restarted majority form a ring while the only surviving node is unreachable.
func (in *injector) killOthers(survivor *netns.Node) bool {
	return (in.durable || in.isWitness(survivor.ID)) && in.kill(in.others(survivor)) && in.isolate(survivor)
}

func (in *injector) killAll(*netns.Node) bool { return in.durable && in.kill(in.others(nil)) }
