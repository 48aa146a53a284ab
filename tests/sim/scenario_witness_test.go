//go:build system

package sim

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/seed"
)

const (
	// qdeviceHeartbeat follows from the default of quorum.device.timeout.
	qdeviceHeartbeat = 8 * time.Second
	// voteWait is the wait for a new vote with that default.
	voteWait = 26250 * time.Millisecond
)

// movedVote is a split into two sites. Around that time, corosync-qnetd loses its connections to the site that it prefers.
type movedVote struct {
	faults.Scenario
	sites [][]int
	// lostAt counts from the split, and may be negative.
	lostAt time.Duration
	// If the server restarts, the other site is without a connection for that long.
	restart time.Duration
}

func drawMovedVote(n uint64) movedVote {
	r := rand.New(rand.NewPCG(n, 2))
	half := 1 + r.IntN(3)
	m := movedVote{
		Scenario: faults.Scenario{
			Seed: n, Nodes: 2 * half, Transport: []string{"knet", "udpu"}[r.IntN(2)], Token: time.Duration(1+2*r.IntN(2)) * time.Second,
			Device: faults.FFSplit, Traffic: faults.Steady(200),
		},
		sites:  make([][]int, 2),
		lostAt: time.Duration(r.Int64N(int64(time.Minute))) - 20*time.Second,
	}
	for i := range m.Nodes {
		m.sites[i/half] = append(m.sites[i/half], i+1)
	}
	m.Faults = []fault.Fault{{Kind: fault.Delay, Groups: m.sites, Delay: between(r, time.Millisecond, 100*time.Millisecond)}}
	if r.IntN(2) == 0 {
		m.restart = between(r, 100*time.Millisecond, 5*time.Second)
	}
	return m
}

// play returns the traces. The run is the time from the later of the two faults.
func (m movedVote) play(t *testing.T, p Plan) clients.Run {
	t.Helper()
	c := New(m.Seed, p, Options{LogLevel: -1})
	c.Start()
	if !c.runUntil(c.bound(), c.formed) {
		t.Fatalf("seed %d: the cluster does not form", m.Seed)
	}
	server, traffic := c.startQnetd(m.Device), c.startTraffic(m.Traffic)
	c.startLasting(m.Faults)
	split := 2*time.Second + max(-m.lostAt, 0)
	c.world.After(split, func() { c.startLasting([]fault.Fault{{Kind: fault.Partition, Groups: m.sites}}) })
	c.world.After(split+m.lostAt, func() {
		for _, id := range m.sites[0] {
			d := server.devices[id-1]
			d.noticesAt, d.hangs = c.world.Now().Add(between(c.rnd, qdeviceHeartbeat, 2*qdeviceHeartbeat)), c.rnd.IntN(3) == 0
		}
		for _, id := range m.sites[1] {
			if d := server.devices[id-1]; m.restart > 0 {
				d.noticesAt = c.world.Now()
				c.world.After(m.restart, func() { d.noticesAt = 0 })
			}
		}
	})
	c.run(split + max(m.lostAt, 0))
	run := clients.Run{From: c.elapsed()}
	c.run(clients.ProxmoxTimeout)
	run.To = c.elapsed()
	for _, k := range traffic {
		run.Traces = append(run.Traces, k.trace)
	}
	return run
}

// quorumAlone returns the first and last moment at which a node of a site reports quorum for that site alone.
func quorumAlone(run clients.Run, site []int) (first, last time.Duration) {
	first = run.To
	for _, id := range site {
		quorate := false
		for _, e := range append(slices.Clone(run.Traces[id-1]), clients.Event{At: run.To, Kind: clients.Inquorate}) {
			switch {
			case e.Kind == clients.Quorate && e.Nodes.Without(clients.SetOf(site...)).Empty():
				quorate, first = true, min(first, e.At)
			case e.Kind == clients.Inquorate && quorate:
				quorate, last = false, max(last, e.At)
			}
		}
	}
	return first, last
}

// overlap returns how long both sites had quorum.
func (m movedVote) overlap(run clients.Run) time.Duration {
	_, kept := quorumAlone(run, m.sites[0])
	gained, _ := quorumAlone(run, m.sites[1])
	return max(kept-gained, 0)
}

// The site that gets the vote waits for as long as the other can keep it, and no longer. That other site may run the C daemon.
func TestMovedVoteIsNeverShared(t *testing.T) {
	t.Parallel()
	first, count := seed.Range(t, 1, seedCount(120))
	shared := 0
	for n := first; n < first+count; n++ {
		m := drawMovedVote(n)
		if n%4 == 0 {
			m.CNodes = m.sites[0]
		}
		run := m.play(t, scenarioPlan(m.Scenario))
		if overlap := m.overlap(run); overlap > 0 {
			t.Errorf("seed %d: both sites have quorum for %v", n, overlap)
		}
		gained, last := quorumAlone(run, m.sites[1])
		if limit := m.StallLimit() + m.restart + voteWait; last < run.To || gained-run.From > limit {
			t.Errorf("seed %d: the second site has quorum from %v to %v, want it from %v on", n, gained-run.From, last-run.From, limit)
		}
		if m.overlap(m.play(t, scenarioPlan(m.Scenario).twin())) > 0 {
			shared++
		}
	}
	if t.Logf("with upstream's rules, both sites have quorum in %d of %d runs", shared, count); shared == 0 && count > 10 {
		t.Error("the scenarios do not need the wait")
	}
}

// voteGap takes the server from node 1, which continues alone, for a while. Node 2 either is down, or has the vote meanwhile and
// is the last to learn that its connection has ended. The run starts when node 1 has the vote again.
func voteGap(t *testing.T, p Plan, gap time.Duration, down bool) clients.Run {
	t.Helper()
	c := New(p.Seed, p, Options{LogLevel: -1})
	c.Start()
	if !c.runUntil(c.bound(), c.formed) {
		t.Fatal("the cluster does not form")
	}
	server, traffic := c.startQnetd(faults.FFSplit), c.startTraffic(faults.Steady(200))
	c.run(2 * time.Second)
	c.startLasting([]fault.Fault{{Kind: fault.Partition, Groups: [][]int{{1}, {2}}}})
	first, second := server.devices[0], server.devices[1]
	if down {
		second.noticesAt = c.world.Now()
	}
	c.run(20 * time.Second)
	first.noticesAt = c.world.Now()
	c.run(gap)
	if first.noticesAt = 0; !down {
		second.noticesAt, second.hangs = c.world.Now().Add(2*qdeviceHeartbeat), true
	}
	run := clients.Run{From: c.elapsed()}
	c.run(clients.ProxmoxTimeout)
	run.To, run.Traces = c.elapsed(), []clients.Trace{traffic[0].trace, traffic[1].trace}
	return run
}

// Even the last holder must wait when the vote returns, although that can outlast a watchdog. Its device reports the same whether
// the other node is down or still has quorum.
func TestReturningVoteIsNeverShared(t *testing.T) {
	t.Parallel()
	last := func(run clients.Run, id int, kind clients.Kind) (after time.Duration) {
		for _, e := range run.Traces[id-1] {
			if e.Kind == kind {
				after = e.At - run.From
			}
		}
		return after
	}
	for _, gap := range []time.Duration{35 * time.Second, 55 * time.Second} {
		p := scenarioPlan(faults.Scenario{Seed: 1, Nodes: 2, Transport: "knet", Token: 3 * time.Second, Device: faults.FFSplit})
		alone, split, upstream := voteGap(t, p, gap, true), voteGap(t, p, gap, false), voteGap(t, p.twin(), gap, false)
		regained, kept := last(split, 1, clients.Quorate), last(split, 2, clients.Inquorate)
		shared := last(upstream, 2, clients.Inquorate) - last(upstream, 1, clients.Quorate)
		t.Logf("gap of %v: node 2 keeps quorum for %v, and node 1 waits for %v; upstream's rules share it for %v", gap, kept, regained, shared)
		if kept <= qdeviceHeartbeat || regained < kept || shared <= 0 {
			t.Errorf("gap of %v: want a wait that is needed, and long enough", gap)
		}
		if wait := last(alone, 1, clients.Quorate); (wait - regained).Abs() > 100*time.Millisecond {
			t.Errorf("gap of %v: node 1 waits for %v while node 2 is down", gap, wait)
		}
	}
}
