//go:build linux

package netns

import "testing"

type skipRecorder struct {
	testing.TB
	skipped bool
}

func (r *skipRecorder) Skip(...any) { r.skipped = true }

func TestSkipControl(t *testing.T) {
	c, ours := CDaemon(), Daemon{Name: "go"}
	for _, tc := range []struct {
		daemons []Daemon
		long    string
		want    bool
	}{
		{[]Daemon{c, c, c}, "", true},
		{[]Daemon{c, c, c}, "1", false},
		{[]Daemon{c, c, ours}, "", false},
		{[]Daemon{ours}, "", false},
		{nil, "", false},
	} {
		t.Setenv("COROSYNC_LONG_TESTS", tc.long)
		r := &skipRecorder{TB: t}
		SkipControl(r, tc.daemons...)
		if r.skipped != tc.want {
			t.Errorf("%v with COROSYNC_LONG_TESTS=%q: skipped %v, want %v", tc.daemons, tc.long, r.skipped, tc.want)
		}
	}
}
