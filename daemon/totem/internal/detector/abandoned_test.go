package detector

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
)

// The consensus timeout has spared two of four peers, because single JOINs have arrived.
func TestSilentRemainderOfAMajority(t *testing.T) {
	cfg := withShortToken(5)
	cfg.Quorate = func(nodes ids) bool { return len(nodes) > 2 }
	candidates, now := cfg.Nodes[:3], start.Add(2*cfg.detection())
	for silence, want := range map[time.Duration]ids{cfg.Consensus - ms: nil, cfg.Consensus: candidates[1:]} {
		d := new(Detector)
		d.Configure(cfg)
		d.Members(cfg.Nodes, nil)
		d.Progress(start, false)
		d.terms.replying = cfg.Nodes
		for _, id := range candidates[1:] {
			d.progress.paths.all = append(d.progress.paths.all, &path{id: id, missed: pathmon.Latest(pathmon.Slots)})
			d.Heard(now.Add(-silence), id, true, nil, false)
		}
		if got := d.abandoned(now, candidates); !slices.Equal(got, want) {
			t.Errorf("after a silence of %v, it gives up %v, want %v", silence, got, want)
		}
	}
}

// Node 1000 has had no reply for a long time. Its own stall is shorter than the detection time, unless a case says otherwise.
func TestAbandonedNodeFollowsTheClockOfTheOthers(t *testing.T) {
	cfg := withShortToken(3)
	cfg.Quorate = func(nodes ids) bool { return len(nodes) > 1 }
	now := start.Add(2 * cfg.detection())
	for name, c := range map[string]struct {
		change func(p *progress)
		yields bool
	}{
		"short stall": {func(*progress) {}, false},
		"long stall":  {func(p *progress) { p.since = start }, true},
		"progress that the others may have missed": {func(p *progress) { p.stallFrom, p.stallTo = start, p.since }, true},
		"the same, but the ring has worked since":  {func(p *progress) { p.stallFrom, p.stallTo, p.settledAt = start, p.since, p.since }, false},
		"a peer has waited for longer": {func(p *progress) {
			peer := p.paths.all[0]
			peer.reportedAt, peer.report.Stall, peer.report.Poor = p.since, p.since.Sub(start), ids{cfg.Self}
		}, true},
		"a peer has lost the third node too": {func(p *progress) { p.since, p.paths.all[0].unheard = start, cfg.Nodes[2:] }, false},
	} {
		d := new(Detector)
		d.Configure(cfg)
		d.Members(cfg.Nodes, nil)
		d.Progress(now.Add(-cfg.Token), false)
		d.terms.replying = cfg.Nodes
		for _, id := range cfg.Nodes[1:] {
			d.progress.paths.all = append(d.progress.paths.all, &path{id: id, missed: pathmon.Latest(pathmon.Slots)})
		}
		if c.change(&d.progress); (d.abandoned(now, cfg.Nodes) != nil) != c.yields {
			t.Errorf("%s: it gives up quorum: %t", name, !c.yields)
		}
	}
}
