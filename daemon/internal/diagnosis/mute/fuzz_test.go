package mute

import (
	"maps"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/process/statefile"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// FuzzTable loads a file and merges a message. The result is published, survives a restart, and can be unmuted on all nodes.
func FuzzTable(f *testing.F) {
	const stored = `{"version":1,"mutes":{"one-link":{"until":9000000,"changed_ms":5000000}}}`
	f.Add([]byte(stored), []byte(`{"version":1,"mutes":{"one-link":{"until":0,"changed_ms":5000001},"b":{"until":7000000,"changed_ms":1}}}`))
	f.Add([]byte(stored), []byte(`{"version":1,"mutes":{"b":{"until":18446744073709551615,"changed_ms":9223372036854775807}}}`))
	dir := f.TempDir()
	open := func(stored []byte) *Table {
		return New(Env{
			Env: statefile.Env{Turns: stillLoop{}}, DB: icmap.New(), Wall: func() time.Time { return time.Unix(4000000, 0) },
			Multicast: func([]byte) bool { return true },
		}, dir, stored)
	}
	f.Fuzz(func(t *testing.T, file, message []byte) {
		table := open(file)
		table.Receive(message)
		table.env.DB.Flush()
		peer := open(table.encode())
		if len(table.entries) > ipcmsg.MaxMutes || !maps.Equal(table.entries, peer.entries) {
			t.Fatalf("%s is loaded as %s", table.encode(), peer.encode())
		}
		table.env.Multicast = func(msg []byte) bool { peer.Receive(msg); return true }
		for name, e := range table.entries {
			key := ipcmsg.MutePrefix + name
			if until, _ := table.env.DB.GetUint64(key); until != e.Until {
				t.Fatalf("%s is %d, want %d", key, until, e.Until)
			}
			_ = table.env.DB.Delete(key) // absent after an unmute
			if table.env.DB.Flush(); peer.env.DB.Has(key) {
				t.Fatalf("%s stays muted on the peer: %s", name, peer.encode())
			}
		}
	})
}
