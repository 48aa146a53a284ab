//go:build cluster

package netns

import (
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

type skipRecorder struct {
	testing.TB
	skipped bool
}

func (r *skipRecorder) Skip(...any) { r.skipped = true }

func TestSkipControl(t *testing.T) {
	t.Parallel()
	c, ours := CDaemon(), Daemon{Name: "go"}
	for _, tc := range []struct {
		daemons []Daemon
		want    bool
	}{
		{[]Daemon{c, c, c}, !harness.Has(harness.Long)},
		{[]Daemon{c, c, ours}, false},
		{[]Daemon{ours}, false},
		{nil, false},
	} {
		r := &skipRecorder{TB: t}
		SkipControl(r, tc.daemons...)
		if r.skipped != tc.want {
			t.Errorf("%v: skipped %v, want %v", tc.daemons, r.skipped, tc.want)
		}
	}
}
