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
		table.compare(2, poorMargin, func(others ids) bool { return len(others) >= needed })
		if table.baseline != want.baseline || !slices.Equal(table.poor, want.poor) {
			t.Errorf("quorum with %d others: baseline %d, poor %v, want %v", needed, table.baseline, table.poor, want)
		}
	}
}
