package detector

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
)

func history(sent, answered, queued pathmon.Bits) pathmon.History {
	return pathmon.History{Window: pathmon.Window{Sent: sent}, Answered: answered, Queued: queued}
}

func TestBaselineIsTheWorstPathOfTheBestQuorum(t *testing.T) {
	const answered = 1 << 40
	table := paths{all: []*path{
		{id: 2, History: history(0, answered, 0), missed: pathmon.Latest(9)},
		{id: 3}, // too new to count
		{id: 4, History: history(0, answered, 0), missed: pathmon.Latest(20)},
		{id: 5, History: history(0, answered, 0), missed: pathmon.Latest(1)},
	}}
	for needed, want := range []struct {
		baseline int
		poor     ids
	}{{0, ids{2, 4}}, {1, ids{4}}, {9, nil}, {20, nil}, {pathmon.Slots, nil}} {
		table.compare(2, func(others ids) bool { return len(others) >= needed })
		if table.baseline != want.baseline || !slices.Equal(table.poor, want.poor) {
			t.Errorf("quorum with %d others: baseline %d, poor %v, want %v", needed, table.baseline, table.poor, want)
		}
	}
}

func TestRandomLossIsRemembered(t *testing.T) {
	const answered, scattered = 1 << 60, 0x111111
	for name, c := range map[string]struct {
		earlier pathmon.Bits
		rounds  int
		poor    ids
	}{
		"random loss":          {scattered, pathmon.Slots, nil},
		"random loss long ago": {scattered, 4 * pathmon.Slots, ids{3}},
		"outage":               {pathmon.Latest(50), 0, ids{3}},
	} {
		var table paths
		var m pathmon.Monitor
		compare := func(second, third pathmon.Bits) {
			table.all = []*path{{id: 2, History: history(0, answered, 0), missed: second}, {id: 3, History: history(0, answered, 0), missed: third}}
			table.compare(2, func(others ids) bool { return len(others) > 0 })
		}
		compare(c.earlier, c.earlier)
		for range c.rounds {
			m.Begin(start)
			table.begin(&m, nil)
		}
		if compare(0, pathmon.Latest(12)); !slices.Equal(table.poor, c.poor) {
			t.Errorf("%s: poor %v, want %v", name, table.poor, c.poor)
		}
	}
}

func TestNewcomerIsNotHealthier(t *testing.T) {
	d := new(Detector)
	d.Configure(withShortToken(4))
	d.progress.paths.all = []*path{
		{id: 2, History: history(pathmon.Latest(pathmon.Slots), 1, 0), missed: pathmon.Latest(40) &^ pathmon.Latest(30)},
		{id: 3, History: history(pathmon.Latest(25), 1, 0)},
		{id: 4, History: history(pathmon.Latest(pathmon.Slots), 1, 0)},
	}
	if d.Healthier(3, 2) || !d.Healthier(4, 2) {
		t.Errorf("the newcomer: %t, the member: %t", d.Healthier(3, 2), d.Healthier(4, 2))
	}
}

func TestOutagesAreSeparated(t *testing.T) {
	for name, c := range map[string]struct {
		lost, queued, paused pathmon.Bits
		spared, waited       bool
	}{
		"outage continues":      {lost: pathmon.Latest(20)},
		"outage has just ended": {lost: pathmon.Latest(20) << 6, spared: true},
		"outage is over":        {lost: pathmon.Latest(20) << 10, spared: true, waited: true},
		"queue is still full":   {lost: pathmon.Latest(20) << 10, queued: pathmon.Latest(10)},
		"random loss":           {lost: 0x5b35 << 10},
		"node has just resumed": {lost: pathmon.Latest(20) << 10, paused: pathmon.Latest(28) << 2},
	} {
		p := &path{History: history(0, ^c.lost&^1, c.queued), missed: c.lost, repliedAt: start}
		p.Alive = ^(c.lost | c.paused)
		(&paths{all: []*path{p}}).separateOutages(pathmon.Schedule{Interval: 100 * time.Millisecond, Timeout: 10})
		if spared, waited := p.inconclusiveAt == start, p.excusedAt == start; spared != c.spared || waited != c.waited {
			t.Errorf("%s: eviction postponed: %t, withdrawal postponed: %t", name, spared, waited)
		}
	}
}

func TestCongestedNodeJudgesNobody(t *testing.T) {
	for queued, abstains := range map[pathmon.Bits]bool{0: false, pathmon.Latest(pathmon.Slots): true} {
		peer := &path{id: 3, History: history(0, 0, pathmon.Latest(pathmon.Slots)), repliedAt: start}
		(&paths{all: []*path{{id: 2, History: history(0, 0, queued)}, peer}}).abstain(10, false, ids{3})
		if got := peer.inconclusiveAt == start; got != abstains {
			t.Errorf("with the probes %x queued on the other path, it abstains: %t", queued, got)
		}
	}
}
