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

	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/inject"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestMain(m *testing.M) { netns.Main(m) }

const (
	formTimeout = 2 * time.Minute
	settleTime  = 3 * time.Second
	// writerLead replaces faults.WriterLead, because a busy machine needs longer to make the writer the sequencer.
	writerLead = 900 * time.Millisecond
)

// run is one scenario on one cluster.
type run struct {
	*inject.Cluster
	scenario faults.Scenario
	clients  []*netns.Proc // by node ID - 1
	from, to time.Duration // of the measurement
}

// quiet drops the harness's echo of each command, which would bury the results of hundreds of clusters.
type quiet struct{ testing.TB }

func (q quiet) Logf(format string, args ...any) {
	if q.Failed() {
		q.TB.Logf(format, args...)
	}
}

func buildClient(t *testing.T) string {
	return netns.BuildC(t, "testdata/client.c", "cpg", "quorum", "votequorum")
}

// start returns a complete ring with steady traffic and no faults.
func start(t *testing.T, s faults.Scenario, daemon netns.Daemon) *run {
	client, traffic := buildClient(t), s.Traffic
	r := &run{Cluster: inject.New(quiet{t}, s, daemon), scenario: s}
	args := strings.Fields(fmt.Sprint(s.Nodes, netns.Now(t).Milliseconds(), traffic.Interval.Milliseconds(), traffic.Size,
		traffic.Burst.Count, traffic.Burst.Size, traffic.State.Count, traffic.State.Size,
		(writerLead - faults.WriterLead + faults.WriterTime).Milliseconds(), faults.WriterPause.Milliseconds(), faults.WriterSize))
	var ids []int
	for _, n := range r.Members() {
		n.Start()
		ids = append(ids, n.ID)
	}
	r.WaitRing(formTimeout, ids...) // restarts a C daemon that has aborted
	if s.Transport == netns.Knet {
		r.waitPathMTU()
	}
	for _, n := range r.Members() {
		r.clients = append(r.clients, n.Spawn("client", append([]string{client}, args...)...))
	}
	r.waitComplete(formTimeout)
	r.StartDevice(formTimeout)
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

// complete returns an error unless all nodes are in the group, have quorum, and have delivered since a moment.
func (r *run) complete(since time.Duration) error {
	for _, n := range r.Members() {
		last := r.latest(n.ID)
		if last["group"].value != r.scenario.Nodes || last["quorate"].value != 1 || last["delivered"].at < since {
			return fmt.Errorf("%s is not in a complete, working ring: %v", n.Name, last)
		}
	}
	return nil
}

func (r *run) waitComplete(timeout time.Duration) {
	since := netns.Now(r.T())
	r.EventuallyLogged(timeout, func() error { return r.complete(since) })
}

func (r *run) burst(id int) { r.clients[id-1].Signal(unix.SIGUSR1) }

// play runs the scenario from r.from, and sets r.to. After passing faults it waits until the ring is complete, or until
// the watchdog of a missing node must have expired.
func (r *run) play() {
	s, bursts := r.scenario, 0
	elapsed := func() time.Duration { return netns.Now(r.T()) - r.from }
	nextBurst := s.Traffic.BurstInterval
	advance := func(to time.Duration) {
		for ; nextBurst > 0 && nextBurst < to; nextBurst += s.Traffic.BurstInterval {
			time.Sleep(nextBurst - elapsed())
			r.burst(1 + bursts%s.Nodes)
			bursts++
		}
		time.Sleep(to - elapsed())
	}
	var span faults.Span
	for _, span = range s.Episodes() {
		if advance(span.From - writerLead); s.Writer != 0 {
			r.clients[s.Writer-1].Signal(unix.SIGUSR2)
		}
		advance(span.From)
		stop := r.StartFaults()
		advance(span.To)
		stop()
	}
	end := s.Duration
	for advance(end); s.Passing() && end < span.To+clients.ProxmoxTimeout && r.complete(r.from+span.To) != nil; advance(end) {
		end += time.Second
	}
	r.to = r.from + end
}

// traces returns what the clients have seen so far.
func (r *run) traces() clients.Run {
	all := clients.Run{From: r.from, To: r.to}
	for _, client := range r.clients {
		all.Traces = append(all.Traces, traceOf(parseEvents(client.Output()), r.from-writerLead))
	}
	return all
}

// measure plays the scenario and scores it.
func (r *run) measure() outcome {
	s, t, stopWatching := r.scenario, r.T(), r.watchLoad()
	began := time.Now().Add(writerLead)
	r.from = netns.Now(t) + writerLead
	r.play()

	o := outcome{load: stopWatching(), Score: r.traces().Score(s.Healthy())}
	for _, id := range s.Healthy() {
		o.failed = o.failed || r.latest(id)["error"].at > 0
	}
	for _, n := range r.Members() {
		o.failed = o.failed || !n.Running()
	}
	note := fmt.Sprintf("%v\nThe faults started at %s, which is %d in client.out.\n%v\n", s, began.Format(time.StampMilli), r.from.Microseconds(), o)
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
