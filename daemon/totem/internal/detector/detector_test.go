package detector

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

const (
	ms    = time.Millisecond
	start = clock.Instant(time.Hour)
)

type ids = []totem.NodeID

func newDetector(silence time.Duration, nodes ...totem.NodeID) *Detector {
	d := new(Detector)
	d.Configure(Config{Self: 1, Nodes: nodes, Join: 50 * ms, Merge: 200 * ms, Consensus: 1200 * ms})
	d.Offer(silence)
	return d
}

// partialPartition has node 1 in a ring with node 2. Node 4 receives nothing from node 1. Node 3 has full connectivity,
// and was last alive some time ago.
func partialPartition(ago time.Duration) (*Detector, Ring, clock.Instant) {
	d, now := newDetector(0), start.Add(3*time.Second)
	d.Gathering(start)
	d.Installed(start, ids{1, 2}, nil)
	for at := start; at <= now.Add(-ago); at = at.Add(100 * ms) {
		d.Heard(at, 3, false, nil, false)
	}
	reports := []wire.Hearing{{Node: 3, Age: ago, Calling: time.Minute}, {Node: 4, Calling: time.Minute, Deaf: ids{1}}}
	d.Heard(now, 2, true, wire.AppendHearings(nil, maxReport, reports), false)
	return d, Ring{ID: totem.RingID{Rep: 1, Seq: 5}, Members: ids{1, 2}}, now
}

func TestExclusionIsDelayed(t *testing.T) {
	d, ring, now := partialPartition(0)
	if d.Update(now, ring); d.Refuses(4, totem.RingID{}) || d.CliqueChanged() {
		t.Error("node 4 is excluded at the first report")
	}
	if d.Update(now.Add(200*ms), ring); !d.Refuses(4, totem.RingID{}) || d.Refuses(3, totem.RingID{}) || !d.CliqueChanged() || d.CliqueChanged() {
		t.Errorf("after a merge interval the clique is %+v", d.Clique())
	}
}

// A node that has just died is still in the clique, and must not interrupt the ring.
func TestOnlyLiveNodesAreInvited(t *testing.T) {
	for ago, want := range map[time.Duration]totem.NodeID{0: 3, 700 * ms: 0} {
		d, ring, now := partialPartition(ago)
		d.Update(now, ring)
		now = now.Add(200 * ms)
		if d.Update(now, ring); !slices.Contains(d.Clique().With, 3) || d.Invitation(now, ring) != want {
			t.Errorf("last alive %v ago: clique %v, invitation for %d", ago, d.Clique().With, d.Invitation(now, ring))
		}
	}
}

func TestHoldDown(t *testing.T) {
	for name, row := range map[string]struct {
		before, after func(*Detector)
		held          bool
	}{
		"silent, and so dead": {func(*Detector) {}, func(*Detector) {}, false},
		"alive":               {func(d *Detector) { d.Contacted(3) }, func(*Detector) {}, true},
		"announced its exit":  {func(d *Detector) { d.Left(3); d.Contacted(3) }, func(*Detector) {}, false},
		"acknowledges us":     {func(d *Detector) { d.Contacted(3) }, func(d *Detector) { d.Acknowledged(3) }, false},
		"early heartbeat":     {func(d *Detector) { d.Contacted(3) }, func(d *Detector) { d.Heartbeat(start.Add(time.Second), 3) }, true},
		"later heartbeat":     {func(d *Detector) { d.Contacted(3) }, func(d *Detector) { d.Heartbeat(start.Add(2*time.Second), 3) }, false},
		"another ring":        {func(d *Detector) { d.Contacted(3) }, func(d *Detector) { d.Installed(start.Add(time.Minute), ids{1}, ids{2}) }, true},
		"a ring with it":      {func(d *Detector) { d.Contacted(3) }, func(d *Detector) { d.Installed(start.Add(time.Minute), ids{1, 3}, nil) }, false},
	} {
		d := newDetector(0, 1, 2, 3)
		row.before(d)
		d.Installed(start, ids{1, 2}, ids{3})
		if row.after(d); d.Barred(start, 3) != row.held {
			t.Errorf("%s: held down: %v", name, !row.held)
		}
	}
}

// timeline is when node 5 was first asked for a JOIN, presumed lost and declared failed; 0 is never.
type timeline struct{ gather, lost, failed time.Duration }

// observe runs a probe of three seconds in a ring of five, in which node 5 is silent. The other nodes send what reports has.
func observe(reports map[totem.NodeID]wire.Suspicion, committing bool, stallAt time.Duration) (got timeline) {
	d := newDetector(time.Second, 1, 2, 3, 4, 5)
	first := func(field *time.Duration, now clock.Instant, happened bool) {
		if happened && *field == 0 {
			*field = now.Sub(start)
		}
	}
	for now := start; now < start.Add(3*time.Second); {
		for id := totem.NodeID(2); id <= 4; id++ {
			var trailer []byte
			if r, ok := reports[id]; ok {
				trailer = r.Append(nil)
			}
			d.Heard(now, id, true, trailer, false)
		}
		v := d.Suspicion.Tick(now, d.Monitor.Pause, ids{1, 2, 3, 4, 5}, committing)
		first(&got.gather, now, v.Gather)
		first(&got.lost, now, slices.Equal(d.Suspicion.Lost(), ids{5}))
		first(&got.failed, now, slices.Equal(v.Failed, ids{5}))
		if now = v.Next; now.Sub(start) == stallAt {
			now = now.Add(time.Second)
			d.Running(now, v.Next, v.Next)
		}
	}
	return got
}

func TestSuspicion(t *testing.T) {
	agrees, denies, abstains := wire.Suspicion{Observing: true, Suspects: ids{5}}, wire.Suspicion{Observing: true}, wire.Suspicion{}
	usual := timeline{600 * ms, 800 * ms, 1000 * ms}
	type reports = map[totem.NodeID]wire.Suspicion
	for name, row := range map[string]struct {
		reports    reports
		committing bool
		stallAt    time.Duration
		want       timeline
	}{
		"all agree":             {reports: reports{2: agrees, 3: agrees, 4: agrees}, want: usual},
		"one keeps stalling":    {reports: reports{2: agrees, 3: agrees, 4: abstains}, want: timeline{600 * ms, 800 * ms, 0}}, // node 5 counts on it
		"too few have observed": {reports: reports{2: agrees, 3: abstains, 4: abstains}, want: timeline{600 * ms, 800 * ms, 0}},
		"one receives from it":  {reports: reports{2: agrees, 3: agrees, 4: denies}},
		"only C nodes":          {want: usual},
		"a C node may commit":   {committing: true},
		"this node is stalled":  {reports: reports{2: agrees, 3: agrees, 4: agrees}, stallAt: 500 * ms, want: timeline{2100 * ms, 2300 * ms, 2500 * ms}},
	} {
		if got := observe(row.reports, row.committing, row.stallAt); got != row.want {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
	}
}

// Node 4 abstains until 0.5 s, and node 5 counts its vote for 0.6 s more.
func TestAbstentionDelaysAFailure(t *testing.T) {
	d, all := newDetector(time.Second, 1, 2, 3, 4, 5), ids{1, 2, 3, 4, 5}
	for elapsed := time.Duration(0); elapsed <= 1200*ms; elapsed += 100 * ms {
		for id := totem.NodeID(2); id <= 4; id++ {
			report := wire.Suspicion{Observing: true, Suspects: ids{5}}
			if id == 4 && elapsed <= 500*ms {
				report = wire.Suspicion{}
			}
			d.Heard(start.Add(elapsed), id, true, report.Append(nil), false)
		}
		if v := d.Suspicion.Tick(start.Add(elapsed), pathmon.Pause{}, all, false); (len(v.Failed) > 0) != (elapsed == 1200*ms) {
			t.Errorf("after %v, %v have failed", elapsed, v.Failed)
		}
	}
}

// Node 2 keeps sending reports. The last token arrives at the start, after a rotation of some length.
func TestMemberCountsWhileItReceives(t *testing.T) {
	for name, row := range map[string]struct {
		rotation, lostAt time.Duration
		suspects         ids
	}{
		"it receives":          {ms, 0, nil},
		"it receives nothing":  {ms, 1000 * ms, ids{1}},
		"the token is delayed": {500 * ms, 600 * ms, ids{1}},
	} {
		d, report := newDetector(time.Second, 1, 2), wire.Suspicion{Observing: true, Suspects: row.suspects}
		d.Members(ids{1, 2}, nil)
		d.Announced(2, wire.Terms{Offered: time.Second, Applied: time.Second}, true)
		d.Suspicion.Token(start.Add(-row.rotation))
		var lostAt time.Duration
		for now := d.Suspicion.Token(start); now < start.Add(2*time.Second) && lostAt == 0; {
			d.Heard(now, 2, true, report.Append(nil), false)
			next := d.Suspicion.Tick(now, pathmon.Pause{}, ids{1, 2}, false).Next
			if len(d.Suspicion.Lost()) > 0 {
				lostAt = now.Sub(start)
			}
			now = next
		}
		if lostAt != row.lostAt {
			t.Errorf("%s: it stops counting after %v, want %v", name, lostAt, row.lostAt)
		}
	}
}

// The first input after a pause is a frame of one suspect. The others have had no time to be heard.
func TestFrameAfterAPauseAccusesNobody(t *testing.T) {
	d, all := newDetector(time.Second, 1, 2, 3), ids{1, 2, 3}
	now := start
	for now < start.Add(500*ms) {
		now = d.Suspicion.Tick(now, pathmon.Pause{}, all, false).Next
	}
	resumed := now.Add(time.Second)
	d.Running(resumed, now, now)
	d.Heard(resumed, 2, true, nil, false)
	if v := d.Suspicion.Tick(resumed, d.Monitor.Pause, all, false); len(v.Failed)+len(d.Suspicion.Lost()) > 0 {
		t.Errorf("%v have failed, and %v are lost", v.Failed, d.Suspicion.Lost())
	}
}

// A node that has just started may be named in another node's JOIN before its own frames arrive.
func TestNewCandidateGetsTheWholeTimeout(t *testing.T) {
	const named = 3 * time.Second
	d := newDetector(time.Second, 1, 2)
	for elapsed := time.Duration(0); elapsed <= named+time.Second; elapsed += 10 * ms {
		watched := ids{1}
		if elapsed >= named {
			watched = ids{1, 2}
		}
		v := d.Suspicion.Tick(start.Add(elapsed), pathmon.Pause{}, watched, false)
		if failed, want := len(v.Failed) > 0, elapsed == named+time.Second; failed != want {
			t.Fatalf("%v after the node became a candidate: failed is %v, want %v", elapsed-named, failed, want)
		}
		if h := v.Heartbeat; h != nil && h.Observing && !slices.Contains(h.Suspects, 2) {
			t.Fatalf("after %v: the heartbeat vouches for a node that has sent nothing", elapsed)
		}
	}
}
