package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

const (
	stagedEntry = "entry" + stagedSuffix
	stagedCopy  = "copy" + stagedSuffix

	summaryLoaded   = "loaded by a start or reload"
	summaryReplaced = "edited on this node, and replaced before it was loaded"
)

// storedEntry is the content of a history file, whose name has the ID.
type storedEntry struct {
	Version int       `json:"version"`
	Time    time.Time `json:"time"`
	Author  string    `json:"author,omitempty"`
	Summary string    `json:"summary"`
	Applied bool      `json:"applied"`
	Text    []byte    `json:"text"`
}

type entryName struct {
	sequence uint64
	id       string
}

func (n entryName) String() string { return fmt.Sprintf("%010d-%s.json", n.sequence, n.id) }

func (s Store) historyPath(name string) string {
	return filepath.Join(s.StateDir, "config", "history", name)
}

// entryNames lists the history, oldest first.
func (s Store) entryNames() ([]entryName, error) {
	files, err := s.Disk.List(s.historyPath(""))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var names []entryName
	for _, file := range files {
		left, id, _ := strings.Cut(strings.TrimSuffix(file, ".json"), "-")
		sequence, _ := strconv.ParseUint(left, 10, 64)
		if name := (entryName{sequence, id}); name.String() == file {
			names = append(names, name)
		}
	}
	return names, nil
}

func nextName(names []entryName, number uint64) entryName {
	next := entryName{1, strconv.FormatUint(number, 10)}
	if len(names) > 0 {
		next.sequence += names[len(names)-1].sequence
	}
	for suffix := 1; slices.ContainsFunc(names, func(n entryName) bool { return n.id == next.id }); suffix++ {
		next.id = fmt.Sprintf("%d.%d", number, suffix)
	}
	return next
}

// readEntry reports a damaged entry in its summary, so that the others stay usable.
func (s Store) readEntry(name entryName) api.Entry {
	var e storedEntry
	if err := s.readJSON(s.historyPath(name.String()), &e, &e.Version); err != nil {
		e = storedEntry{Summary: err.Error()}
	}
	return api.Entry{ID: name.id, Time: e.Time, Author: e.Author, Summary: e.Summary, Applied: e.Applied, Text: e.Text}
}

func (s Store) stageEntry(staged string, e api.Entry) error {
	return s.createJSON(s.historyPath(staged), storedEntry{formatVersion, e.Time, e.Author, e.Summary, e.Applied, e.Text})
}

func (s Store) appendEntry(staged string, number uint64) error {
	names, err := s.entryNames()
	if err == nil {
		err = s.Disk.Rename(s.historyPath(staged), s.historyPath(nextName(names, number).String()))
	}
	if err != nil {
		return err
	}
	for _, old := range names[:max(0, len(names)+1-api.MaxHistory)] {
		_ = s.Disk.Remove(s.historyPath(old.String())) // tried again with the next entry
	}
	return nil
}

// isLatest reports whether the newest entry of its kind has the text of e.
func (s Store) isLatest(names []entryName, e *api.Entry) bool {
	for _, name := range slices.Backward(names) {
		if last := s.readEntry(name); last.Applied || !e.Applied {
			return bytes.Equal(last.Text, e.Text)
		}
	}
	return false
}

// preserve adds the files that a change replaces to the history, unless they are there.
func (s Store) preserve(c *Change) error {
	var entries []api.Entry
	if !bytes.Equal(c.Running, c.Entry.Text) {
		entries = append(entries, api.Entry{Summary: summaryLoaded, Applied: true, Text: c.Running})
	}
	onDisk, err := s.Disk.ReadFile(s.Conf)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err == nil && !bytes.Equal(onDisk, c.Running) && Digest(onDisk) != Digest(c.Entry.Text) {
		entries = append(entries, api.Entry{Summary: summaryReplaced, Text: onDisk})
	}
	for _, e := range entries {
		e.Time = c.Entry.Time
		if err := s.add(&e); err != nil {
			return err
		}
	}
	return nil
}

func (s Store) add(e *api.Entry) error {
	names, err := s.entryNames()
	if err != nil || s.isLatest(names, e) {
		return err
	}
	if err := s.stageEntry(stagedCopy, *e); err != nil {
		return err
	}
	return s.appendEntry(stagedCopy, RevisionOf(e.Text).Number)
}

// History returns all entries, oldest first. Only the one with the ID withText has its text. The running file is the
// last applied entry, even if no change has preserved it yet.
func (s Store) History(running []byte, now time.Time, withText string) ([]api.Entry, error) {
	names, err := s.entryNames()
	if err != nil {
		return nil, err
	}
	var entries []api.Entry
	add := func(e api.Entry) {
		if e.ID != withText {
			e.Text = nil
		}
		entries = append(entries, e)
	}
	for _, name := range names {
		add(s.readEntry(name))
	}
	current := api.Entry{ID: nextName(names, RevisionOf(running).Number).id, Time: now, Summary: summaryLoaded, Applied: true, Text: running}
	if !s.isLatest(names, &current) {
		add(current)
	}
	return entries, nil
}

// Committed returns the entry of a revision as its transaction wrote it, or an empty one. Manual edits keep the revision.
func (s Store) Committed(r Revision) api.Entry {
	names, _ := s.entryNames() // without a history, there is no such entry
	for _, name := range slices.Backward(names) {
		if number, _, _ := strings.Cut(name.id, "."); number != strconv.FormatUint(r.Number, 10) {
			continue
		}
		if e := s.readEntry(name); RevisionOf(e.Text) == r && e.Summary != summaryLoaded && e.Summary != summaryReplaced {
			return e
		}
	}
	return api.Entry{}
}

// Admit records that a file which a member has handed over is a committed revision. The daemon must be stopped.
func (s Store) Admit(e api.Entry) error {
	record, _ := s.Load() // a damaged one is replaced
	revision := RevisionOf(e.Text)
	if revision == (Revision{}) {
		return nil
	}
	e.Applied = true
	if err := s.add(&e); err != nil {
		return err
	}
	return s.Save(Record{Promised: max(record.Promised, revision.Number), Installed: revision, Staged: revision})
}

// Latest returns the newest entry, or an empty one.
func (s Store) Latest() api.Entry {
	if names, _ := s.entryNames(); len(names) > 0 {
		return s.readEntry(names[len(names)-1])
	}
	return api.Entry{}
}
