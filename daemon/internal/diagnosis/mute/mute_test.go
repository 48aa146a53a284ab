package mute

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/process/statefile"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

type stillLoop struct{}

func (stillLoop) Now() clock.Instant                      { return 1 }
func (stillLoop) After(time.Duration, func()) clock.Timer { return stillLoop{} }
func (stillLoop) Stop()                                   {}

// A node that missed an unmute does not bring the mute back, although its clock is ahead. The stored form is version 1.
func TestLaterChangeWins(t *testing.T) {
	const key, stored = ipcmsg.MutePrefix + "one-link", `{"version":1,"mutes":{"one-link":{"until":9000,"changed_ms":5000000}}}`
	open := func(seconds int64) *Table {
		return New(Env{
			Env: statefile.Env{Turns: stillLoop{}}, DB: icmap.New(), Wall: func() time.Time { return time.Unix(seconds, 0) },
			Multicast: func([]byte) bool { return true },
		}, t.TempDir(), []byte(stored))
	}
	present, away := open(1000), open(5000)
	if until, err := away.env.DB.GetUint64(key); until != 9000 {
		t.Fatalf("the stored mute is %d: %v", until, err)
	}
	if err := present.env.DB.Delete(key); err != nil {
		t.Fatal(err)
	}
	present.env.DB.Flush()
	present.Receive(away.encode())
	away.Receive(present.encode())
	if present.env.DB.Has(key) || away.env.DB.Has(key) {
		t.Errorf("still muted: %s, %s", present.encode(), away.encode())
	}
}

func TestOversizedFileIsKept(t *testing.T) {
	for size, want := range map[int]int{maxFileSize: maxFileSize, maxFileSize + 1: 0} {
		dir := t.TempDir()
		path := filepath.Join(dir, fileName)
		if err := os.WriteFile(path, make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		loaded := Load(dir, logsys.Discard())
		if kept, _ := os.ReadFile(path + ".unreadable"); len(loaded) != want || len(kept) != size-want {
			t.Errorf("of %d bytes, %d are loaded and %d set aside", size, len(loaded), len(kept))
		}
	}
}
