//go:build timing

package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/netns"
)

// probeLoad is sent by every node while interruptions are measured. Its rate sets their resolution.
var probeLoad = netns.Load{Rate: 500}

// maxFailureReps limits the repetitions of a failure, each of which waits for the default timeouts.
const maxFailureReps = 3

// failure is a fault of node 3.
type failure struct {
	name   string
	net    network
	inject func(*netns.Cluster)
}

func powerOff(c *netns.Cluster) { c.Node(3).PowerOff() }

var failures = []failure{
	{"daemon killed", network{links: 1}, func(c *netns.Cluster) { c.Node(3).Kill() }},
	{"host fails", network{links: 1}, powerOff},
	{"host fails, silence_timeout 1500", network{links: 1, totem: []netns.KV{{Key: "silence_timeout", Value: "1500"}}}, powerOff},
	{"first of two links fails", network{links: 2}, func(c *netns.Cluster) { c.PartitionLink(0, []int{1, 2}, []int{3}) }},
}

// TestFailures measures how long a fault of node 3 interrupts delivery on node 1, with the default timeouts.
func TestFailures(t *testing.T) {
	s := readSettings(t)
	netns.Need(t, "corosync-quorumtool")
	tab := table{peer: upstreamVersions()}
	for _, f := range failures {
		if !s.rows.MatchString(f.name) {
			continue
		}
		var gaps [2][]float64
		for range min(s.reps, maxFailureReps) {
			tab.subtest(t, f.name, func(t *testing.T) {
				for i, gap := range f.measure(t, s) {
					gaps[i] = append(gaps[i], gap)
				}
			})
		}
		if len(gaps[0]) > 0 {
			tab.add(f.name, "ms", gaps[0], gaps[1], ratios(gaps[0], gaps[1]), 0)
		}
	}
	tab.report(t, s)
}

// measure injects the fault into a new cluster of each kind. Their timeouts run concurrently.
func (f failure) measure(t *testing.T, s settings) (gaps [2]float64) {
	f.net.encrypted, f.net.defaultToken = true, true
	p := newPair(t, s, 3, f.net)
	var observers [2]*netns.Recorder
	for i, c := range p {
		observers[i] = c.RecordAll(probeLoad)[0]
		c.WaitGroup(formTimeout)
	}
	redundant := f.net.links > 1
	if redundant {
		time.Sleep(10 * time.Second) // libknet uses a longer ping timeout on a new link
	}
	var since [2]time.Duration
	for i, c := range p {
		since[i] = netns.Now(t)
		f.inject(c)
		time.Sleep(500 * time.Millisecond) // keeps the harness's work for one cluster out of the other's recovery
	}
	for i, c := range p {
		if !redundant {
			c.WaitGroup(formTimeout, 1, 2)
		}
		observers[i].WaitDelivered(probeLoad.Rate, formTimeout)
		if redundant {
			c.WaitGroup(formTimeout)
		}
		gaps[i] = longestGap(t, observers[i], since[i])
	}
	return gaps
}

// TestLiveUpgrade measures how long a live upgrade interrupts delivery on the upgraded node.
func TestLiveUpgrade(t *testing.T) {
	s := readSettings(t)
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	c := netns.New(t, network{links: 2, encrypted: true, defaultToken: true}.options(s, 3, netns.GoDaemon(t)))
	ring := c.UpAndFormed(formTimeout)
	observer := c.RecordAll(probeLoad)[0]
	c.WaitGroup(formTimeout)
	var gaps []float64
	for range 4 * s.reps {
		since := netns.Now(t)
		c.Node(1).Exec(cfgtool, "--replace")
		observer.WaitDelivered(probeLoad.Rate/2, formTimeout)
		gaps = append(gaps, longestGap(t, observer, since))
	}
	if now := c.WaitRing(formTimeout); now != ring {
		t.Errorf("ring %s has replaced %s", now, ring)
	}
	tab := table{solo: true}
	tab.addSolo("live upgrade of the daemon", "ms", gaps)
	tab.report(t, s)
}

// longestGap returns the longest interval between two deliveries that ends after since, in milliseconds.
func longestGap(t *testing.T, r *netns.Recorder, since time.Duration) float64 {
	t.Helper()
	processes, err := r.History()
	if err != nil || len(processes) != 1 {
		t.Fatalf("%s has %d connections, want one: %v", r.Path, len(processes), err)
	}
	var last, longest int64
	for _, e := range processes[0].Events {
		if e.Kind != history.Deliver {
			continue
		}
		if last != 0 && e.Time > since.Microseconds() {
			longest = max(longest, e.Time-last)
		}
		last = e.Time
	}
	if longest == 0 {
		t.Fatalf("%s has no delivery after the event", r.Path)
	}
	return float64(longest) / 1000
}

// TestLargeRings measures the time from starting all daemons until the last one has synchronized in one ring.
func TestLargeRings(t *testing.T) {
	s := readSettings(t)
	tab := table{solo: true}
	for _, nodes := range []int{16, 32, 64} {
		name := fmt.Sprintf("%d nodes form a ring", nodes)
		if !s.rows.MatchString(name) {
			continue
		}
		tab.subtest(t, name, func(t *testing.T) {
			c := netns.New(t, netns.Options{Nodes: nodes, TokenMS: 3000, Daemon: netns.GoDaemon(t),
				Totem: []netns.KV{{Key: "token_coefficient", Value: "0"}}})
			begin := time.Now()
			c.Start()
			var formed time.Time
			c.Eventually(5*time.Minute, func() (err error) {
				formed, err = netns.LastSynced(c.Nodes)
				return err
			})
			tab.addSolo(name, "s", []float64{formed.Sub(begin).Seconds()})
			for _, n := range c.Nodes {
				n.Kill() // orderly stops would form a ring each
			}
		})
	}
	tab.report(t, s)
}
