//go:build linux

package compare

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/inject"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestMain(m *testing.M) { netns.Main(m) }

const (
	formTimeout = 2 * time.Minute
	settleTime  = 3 * time.Second
)

// run is one scenario on one cluster.
type run struct {
	*inject.Cluster
	scenario faults.Scenario
	clients  []*netns.Proc // by node ID - 1
}

// quiet drops the harness's echo of each command, which would bury the results of hundreds of clusters.
type quiet struct{ testing.TB }

func (q quiet) Logf(format string, args ...any) {
	if q.Failed() {
		q.TB.Logf(format, args...)
	}
}

func buildClient(t *testing.T) string { return netns.BuildC(t, "testdata/client.c", "cpg", "quorum") }

// start returns a complete ring with steady traffic and no faults.
func start(t *testing.T, s faults.Scenario, daemon netns.Daemon) *run {
	client, traffic := buildClient(t), s.Traffic
	r := &run{Cluster: inject.New(quiet{t}, s, daemon), scenario: s}
	args := strings.Fields(fmt.Sprint(s.Nodes, netns.Now(t).Milliseconds(), traffic.Interval.Milliseconds(), traffic.Size,
		traffic.Burst.Count, traffic.Burst.Size, traffic.State.Count, traffic.State.Size))
	for _, n := range r.Members() {
		n.Start()
	}
	if s.Transport == netns.Knet {
		r.waitPathMTU()
	}
	for _, n := range r.Members() {
		r.clients = append(r.clients, n.Spawn("client", append([]string{client}, args...)...))
	}
	r.waitComplete(formTimeout)
	time.Sleep(settleTime)
	r.waitComplete(formTimeout)
	return r
}

// waitPathMTU waits until knet has measured all paths. Before that it sends three times as many fragments.
func (r *run) waitPathMTU() {
	for _, n := range r.Members() {
		for _, peer := range r.Members() {
			if peer != n {
				n.WaitLog(fmt.Sprintf("PMTUD link change for host: %d ", peer.ID), 0, formTimeout)
			}
		}
	}
}

// latest returns a node's last event of each kind.
func (r *run) latest(id int) map[string]event {
	last := map[string]event{}
	for _, e := range parseEvents(r.clients[id-1].Output()) {
		last[e.kind] = e
	}
	return last
}

// waitComplete waits until all nodes are in the group, have quorum, and deliver.
func (r *run) waitComplete(timeout time.Duration) {
	since := netns.Now(r.T())
	r.EventuallyLogged(timeout, func() error {
		for _, n := range r.Members() {
			last := r.latest(n.ID)
			if last["group"].value != r.scenario.Nodes || last["quorate"].value != 1 || last["delivered"].at < since {
				return fmt.Errorf("%s is not in a complete, working ring: %v", n.Name, last)
			}
		}
		return nil
	})
}

func (r *run) burst(id int) { r.clients[id-1].Signal(unix.SIGUSR1) }

// measure applies the faults for the scenario's duration.
func (r *run) measure() outcome {
	s, t := r.scenario, r.T()
	began, from, stopWatching := time.Now(), netns.Now(t), r.watchLoad()
	defer r.StartFaults()()
	for turn, at := 0, s.Traffic.BurstInterval; at > 0 && at < s.Duration; turn, at = turn+1, at+s.Traffic.BurstInterval {
		time.Sleep(at - time.Since(began))
		r.burst(1 + turn%s.Nodes)
	}
	time.Sleep(s.Duration - time.Since(began))

	o := outcome{load: stopWatching()}
	for _, id := range s.Healthy() {
		o.add(parseEvents(r.clients[id-1].Output()), s.Healthy(), from, from+s.Duration)
	}
	for _, n := range r.Members() {
		o.failed = o.failed || !n.Running()
	}
	note := fmt.Sprintf("%v\nThe faults started at %s, which is %d in client.out.\n%v\n", s, began.Format(time.StampMilli), from.Milliseconds(), o)
	if err := os.WriteFile(filepath.Join(r.Node(1).Dir(), "log/scenario.txt"), []byte(note), 0o644); err != nil {
		t.Error(err)
	}
	return o
}

func (r *run) saveLogs(dir string) {
	for _, n := range r.Nodes {
		for _, sub := range []string{"log", "etc"} {
			if err := os.CopyFS(filepath.Join(dir, n.Name), os.DirFS(filepath.Join(n.Dir(), sub))); err != nil {
				r.T().Error(err)
			}
		}
	}
}
