package history

import (
	"slices"
	"testing"
)

func TestSafeDelivery(t *testing.T) {
	const sent = `
		1.1 t 1.4 -
		1.1 r 1.4 1,2,3
		2.1 t 1.4 -
		2.1 r 1.4 1,2,3
		3.1 t 1.4 -
		3.1 r 1.4 1,2,3
		3.1 E
		1.1 S 1
	`
	const (
		regular      = "1.1 D 1.1/1\n1.1 E\n"
		alone        = "1.1 t 1.8 1\n1.1 D 1.1/1\n1.1 r 1.8 1\n"
		together     = "1.1 t 1.8 1,2\n1.1 D 1.1/1\n1.1 r 1.8 1,2\n1.1 E\n"
		lacks        = "2.1 t 2.12 2\n2.1 r 2.12 2\n"
		transitional = "2.1 t 2.12 2\n2.1 D 1.1/1\n2.1 r 2.12 2\n"
	)
	for _, c := range []struct {
		name, text string
		violated   bool
	}{
		{"a survivor delivers it in its transitional configuration", regular + transitional, false},
		{"the other member fails", regular + "2.1 E", false},
		{"an isolated sender delivers it in its transitional configuration", alone + lacks, false},
		{"it may lie behind a gap, and the sender is lost as well", together + lacks, false},
		{"a survivor lacks it", regular + lacks, true},
		{"a survivor delivers it in the next ring", regular + lacks + "2.1 D 1.1/1", true},
		{"a member that stays in the ring lacks it", regular, true},
		{"a member of the transitional configuration lacks it", "1.1 E\n2.1 t 2.8 2,3\n2.1 D 1.1/1\n2.1 r 2.8 2,3\n3.1 t 3.12 3\n3.1 r 3.12 3", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			ls := lives(t, sent+c.text)
			for i := range ls[0].Steps {
				ls[0].Steps[i].Safe = true
			}
			got := CheckLives(ls, Options{Settled: true, Safe: true})
			found := slices.ContainsFunc(got, func(v Violation) bool { return v.Property == SafeDelivery })
			if found != c.violated || !c.violated && len(got) > 0 {
				t.Errorf("violated: %v, want %v; reported:\n%s", found, c.violated, Report(got))
			}
		})
	}
}
