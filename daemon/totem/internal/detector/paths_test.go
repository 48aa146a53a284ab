package detector

import (
	"slices"
	"testing"
)

func TestBaselineIsTheWorstPathOfTheBestQuorum(t *testing.T) {
	const answered = 1 << 40
	table := paths{all: []*path{
		{id: 2, answered: answered, missed: latest(9)},
		{id: 3}, // too new to count
		{id: 4, answered: answered, missed: latest(20)},
		{id: 5, answered: answered, missed: latest(1)},
	}}
	for needed, want := range []struct {
		baseline int
		poor     ids
	}{{0, ids{2, 4}}, {1, ids{4}}, {9, nil}, {20, nil}, {window, nil}} {
		table.compare(2, func(others ids) bool { return len(others) >= needed })
		if table.baseline != want.baseline || !slices.Equal(table.poor, want.poor) {
			t.Errorf("quorum with %d others: baseline %d, poor %v, want %v", needed, table.baseline, table.poor, want)
		}
	}
}

func TestRandomLossIsRemembered(t *testing.T) {
	const answered, scattered = 1 << 60, 0x111111
	for name, c := range map[string]struct {
		earlier uint64
		rounds  int
		poor    ids
	}{
		"random loss":          {scattered, window, nil},
		"random loss long ago": {scattered, 4 * window, ids{3}},
		"outage":               {latest(50), 0, ids{3}},
	} {
		var table paths
		compare := func(second, third uint64) {
			table.all = []*path{{id: 2, answered: answered, missed: second}, {id: 3, answered: answered, missed: third}}
			table.compare(2, func(others ids) bool { return len(others) > 0 })
		}
		compare(c.earlier, c.earlier)
		for range c.rounds {
			table.begin(start, nil, 2)
		}
		if compare(0, latest(12)); !slices.Equal(table.poor, c.poor) {
			t.Errorf("%s: poor %v, want %v", name, table.poor, c.poor)
		}
	}
}

func TestNewcomerIsNotHealthier(t *testing.T) {
	d := &Detector{cfg: withShortToken(4)}
	d.progress.paths.all = []*path{
		{id: 2, sent: latest(window), answered: 1, missed: latest(40) &^ latest(30)},
		{id: 3, sent: latest(25), answered: 1},
		{id: 4, sent: latest(window), answered: 1},
	}
	if d.Healthier(3, 2) || !d.Healthier(4, 2) {
		t.Errorf("the newcomer: %t, the member: %t", d.Healthier(3, 2), d.Healthier(4, 2))
	}
}

func TestOutagesAreSeparated(t *testing.T) {
	for name, c := range map[string]struct {
		lost, queued   uint64
		spared, waited bool
	}{
		"outage continues":      {lost: latest(20)},
		"outage has just ended": {lost: latest(20) << 6, spared: true},
		"outage is over":        {lost: latest(20) << 10, spared: true, waited: true},
		"queue is still full":   {lost: latest(20) << 10, queued: latest(10)},
		"random loss":           {lost: 0x5b35 << 10},
	} {
		p := &path{answered: ^c.lost &^ 1, missed: c.lost, queued: c.queued, repliedAt: start}
		(&paths{all: []*path{p}}).separateOutages()
		if spared, waited := p.inconclusiveAt == start, p.excusedAt == start; spared != c.spared || waited != c.waited {
			t.Errorf("%s: eviction postponed: %t, withdrawal postponed: %t", name, spared, waited)
		}
	}
}

func TestCongestedNodeJudgesNobody(t *testing.T) {
	for queued, abstains := range map[uint64]bool{0: false, latest(window): true} {
		peer := &path{id: 3, queued: latest(window), repliedAt: start}
		(&paths{all: []*path{{id: 2, queued: queued}, peer}}).abstain(10, false, ids{3})
		if got := peer.inconclusiveAt == start; got != abstains {
			t.Errorf("with the probes %x queued on the other path, it abstains: %t", queued, got)
		}
	}
}
