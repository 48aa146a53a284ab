package server

import (
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/tests/await"
)

// The files that clients ask for have a bound, and those of others stay.
func TestDumpsKept(t *testing.T) {
	dir := t.TempDir()
	crash := filepath.Join(dir, "fdata-2026-01-01T00:00:00-1")
	if err := os.WriteFile(crash, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	sys := logsys.New(logsys.Options{Stderr: io.Discard, Syslog: filepath.Join(dir, "nobody")})
	defer sys.Close(time.Second)
	set := logsys.DefaultSettings()
	if err := sys.Apply(set); err != nil {
		t.Fatal(err)
	}
	at := time.Unix(1_800_000_000, 0)
	d := dumps{now: func() time.Time { return at }}
	ask := func(step time.Duration) (files int) {
		t.Helper()
		at = at.Add(step)
		d.dump(dir, sys)
		await.Eventually(t, time.Minute, await.True("the dump is written", func() bool { return !d.busy.Load() }))
		list, err := filepath.Glob(filepath.Join(dir, "fdata-*"))
		if err != nil {
			t.Fatal(err)
		}
		return len(list) - 1
	}
	for i := range 2 * dumpsKept {
		if n := ask(dumpsPeriod); n != min(i+1, dumpsKept) {
			t.Fatalf("request %d: %d files", i+1, n)
		}
	}
	last, err := os.Readlink(filepath.Join(dir, "fdata"))
	if st, serr := os.Stat(last); err != nil || serr != nil || st.Size() < 8<<20 {
		t.Errorf("fdata: %v %v", err, serr)
	}
	if _, err := os.Stat(crash); err != nil {
		t.Error("the file of a crash is gone")
	}
	at = at.Add(dumpsPeriod)
	for range 2 * dumpsBurst {
		ask(time.Second)
	}
	if len(d.recent) != dumpsBurst {
		t.Errorf("%d files within %v", len(d.recent), dumpsPeriod)
	}
}
