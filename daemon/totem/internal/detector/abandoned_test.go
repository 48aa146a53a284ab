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
