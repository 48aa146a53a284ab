package mute

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/process/statefile"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	fileName = "mutes"
	version  = 1
	// maxFileSize is ten times a full table with the longest keys.
	maxFileSize = 1 << 20
	// memory is how long an ended mute is remembered, so that a node that was away does not bring it back.
	memory = 30 * 24 * time.Hour
	retry  = 100 * time.Millisecond
)

// entry is the state of one key. Until is 0 after an unmute.
type entry struct {
	Until   uint64 `json:"until"`
	Changed int64  `json:"changed_ms"`
}

// document is the file, and the message between nodes.
type document struct {
	Version int              `json:"version"`
	Mutes   map[string]entry `json:"mutes"`
}

// Env connects a [Table] to the daemon.
type Env struct {
	statefile.Env
	DB   *icmap.Map
	Wall func() time.Time
	// Multicast queues a message for [Table.Receive] on all members, and reports whether there was capacity.
	Multicast func(msg []byte) bool
}

// Table is used on the event loop only.
type Table struct {
	env      Env
	entries  map[string]entry
	file     *statefile.File
	retrying bool
}

// Load returns the stored mutes of a state directory for [New]. It blocks. An oversized file is kept under another name.
func Load(dir string, log logsys.Logger) []byte {
	path := filepath.Join(dir, fileName)
	if info, err := os.Stat(path); err == nil && info.Size() > maxFileSize {
		log.Warningf("Cannot read %s: it exceeds %d MiB, and is renamed to %s.unreadable", path, maxFileSize>>20, fileName)
		_ = os.Rename(path, path+".unreadable") // if this fails, so does replacing it
		return nil
	}
	if lines, _ := statefile.Read(path); len(lines) > 0 { // without them, checks are merely not muted
		return lines[0]
	}
	return nil
}

// New publishes the stored mutes, and follows the keys from then on.
func New(env Env, dir string, stored []byte) *Table {
	t := &Table{env: env, entries: map[string]entry{}}
	t.file = statefile.New(env.Env, filepath.Join(dir, fileName), func() [][]byte { return [][]byte{t.encode()} })
	t.merge(stored)
	for key, value := range env.DB.All(ipcmsg.MutePrefix) { // set during a live upgrade
		t.keyChanged(icmap.EventAdd, key, value, value)
	}
	_, _ = env.DB.Track(ipcmsg.MutePrefix, icmap.EventAny|icmap.EventPrefix, t.keyChanged) // fails for an invalid prefix only
	return t
}

func (t *Table) keyChanged(_ icmap.Event, key string, _, _ icmap.Value) {
	name := strings.TrimPrefix(key, ipcmsg.MutePrefix)
	until, _ := t.env.DB.GetUint64(key)
	old := t.entries[name]
	later := max(old.Changed, old.Changed+1) // saturates; an unmute wins a tie
	if until != old.Until && t.put(name, entry{until, max(t.env.Wall().UnixMilli(), later)}) {
		t.file.Changed()
		t.Share()
	}
}

// put stores an entry unless the table is full of mutes that are in force.
func (t *Table) put(name string, e entry) bool {
	if _, known := t.entries[name]; !known && len(t.entries) >= ipcmsg.MaxMutes {
		t.forgetEnded(t.env.Wall())
		if len(t.entries) >= ipcmsg.MaxMutes {
			return false
		}
	}
	t.entries[name] = e
	return true
}

// forgetEnded drops the mutes that ended before a time.
func (t *Table) forgetEnded(before time.Time) {
	for name, e := range t.entries {
		if e.Changed <= before.UnixMilli() && e.Until <= uint64(before.Unix()) {
			delete(t.entries, name)
			_ = t.env.DB.Delete(ipcmsg.MutePrefix + name) // absent after an unmute
		}
	}
}

// Share sends the table to all members. It is called when nodes join.
func (t *Table) Share() {
	if t.forgetEnded(t.env.Wall().Add(-memory)); len(t.entries) == 0 || t.retrying || t.env.Multicast(t.encode()) {
		return
	}
	t.retrying = true
	t.env.Turns.After(retry, func() {
		t.retrying = false
		t.Share()
	})
}

// Receive merges the table of a member.
func (t *Table) Receive(msg []byte) {
	if t.merge(msg) {
		t.file.Changed()
	}
}

func (t *Table) merge(text []byte) (changed bool) {
	var d document
	if json.Unmarshal(text, &d) != nil || d.Version != version {
		return false
	}
	for _, name := range slices.Sorted(maps.Keys(d.Mutes)) {
		e, old, key := d.Mutes[name], t.entries[name], ipcmsg.MutePrefix+name
		if e.Changed < old.Changed || e.Changed == old.Changed && e.Until >= old.Until || !icmap.ValidKey(key) || !t.put(name, e) {
			continue
		}
		if changed = true; e.Until == 0 {
			_ = t.env.DB.Delete(key) // may be absent
		} else {
			_ = t.env.DB.SetUint64(key, e.Until) // a full map only loses the mute
		}
	}
	return changed
}

func (t *Table) encode() []byte {
	text, _ := json.Marshal(document{version, t.entries}) // strings and numbers only
	return text
}

// Settled reports whether the file is up to date.
func (t *Table) Settled() bool { return t.file.Settled() }

// Close completes a pending write. It is called after the loop has ended.
func (t *Table) Close() {
	if !t.file.Settled() {
		t.file.Close()
	}
}
