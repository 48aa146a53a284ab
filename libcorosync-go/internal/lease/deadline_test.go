package lease

import (
	"testing"
	"time"
)

func TestNext(t *testing.T) {
	const asked = 100 * time.Second
	for _, c := range []struct {
		name                string
		previous, remaining time.Duration
		limited             bool
		want                time.Duration
	}{
		{"renewal", asked + 1, 5 * time.Second, true, asked + 5*time.Second},
		{"no lease yet", 0, 0, true, 0},
		{"replacement without a lease", asked + 1, 0, true, asked + 1},
		{"rollback", asked + 1, 0, false, Unlimited},
		{"upgrade", Unlimited, time.Second, true, asked + time.Second},
		{"upgrade without a lease", Unlimited, 0, true, asked + firstLease},
	} {
		if got := Next(c.previous, asked, c.remaining, c.limited); got != c.want {
			t.Errorf("%s: deadline %v, want %v", c.name, got, c.want)
		}
	}
}
