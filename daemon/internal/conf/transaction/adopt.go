package transaction

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
)

const rejoin = "run 'corosyncctl invite' on a member, and the command that it prints on this node"

var errReplaced = errors.New("corosync.conf was replaced by an older file on this node; run 'corosyncctl config apply --accept overwrite' with the file that all nodes are to use")

// lag is the last failure to catch up.
type lag struct {
	revision storage.Revision
	text     string
	retryAt  clock.Instant
}

func (s *Sync) lagBehind(r storage.Revision, err error) {
	text := fmt.Sprintf("the node does not run configuration revision %d: %s", r.Number, strings.ReplaceAll(err.Error(), "\n", "; "))
	if text != s.lag.text {
		s.env.Log.Warningf("Cannot catch up: %s", text)
	}
	s.lag = lag{r, text, s.env.Turns.Now().Add(maxBackoff)}
}

// Behind returns why this node cannot catch up with a newer revision, or "".
func (s *Sync) Behind() string {
	if s.lag.revision.After(s.running().revision) {
		return s.lag.text
	}
	return ""
}

// unfinished reports whether the installation of the running revision was interrupted.
func (s *Sync) unfinished() bool {
	return s.record.Staged != s.record.Installed && s.record.Staged == s.running().revision
}

// recover completes an installation, which may have replaced corosync.conf but not the key.
func (s *Sync) recover() {
	if s.unfinished() && s.obstacle() == nil {
		s.adopt(api.Entry{Time: s.env.Wall(), Summary: "completed after an interruption", Text: s.running().text}, s.record.StagedKey)
	}
}

// knownKey returns the key with a fingerprint, or nil.
func (s *Sync) knownKey(wanted string) []byte {
	keys := [][]byte{s.env.Config().Crypto.Key}
	if sw := s.record.Switch; sw != nil {
		keys = append(keys, sw.From.Key, sw.To.Key)
	}
	for _, key := range keys {
		if fingerprint(key) == wanted {
			return key
		}
	}
	return nil
}

// adopt installs and applies a revision that has been committed.
func (s *Sync) adopt(entry api.Entry, keyFingerprint string) {
	revision, store, key := storage.RevisionOf(entry.Text), s.store(), s.knownKey(keyFingerprint)
	entry.Applied = true
	change := &storage.Change{Entry: entry, Running: s.running().text, Record: s.record}
	change.Record.Staged, change.Record.StagedKey = revision, keyFingerprint
	if store.KeyFile == "" || store.KeyFile != assess.KeyFile(entry.Text) {
		key = nil // a peer does not choose which file is written
	} else if s.unfinished() || !bytes.Equal(key, s.env.Config().Crypto.Key) {
		change.Key = key
	}
	s.adopting = true
	var file *assess.File
	var previous api.Entry
	var changesVotes bool
	s.write(func() error {
		if err := store.Obstacle(); err != nil {
			return err
		}
		file, previous, changesVotes = s.env.Machine.Read(entry.Text, key), store.Latest(), !assess.SameVotes(change.Running, entry.Text)
		return installValid(store, change, file, uint32(s.self))
	}, func(err error) {
		if err != nil {
			s.adopting = false
			s.lagBehind(revision, err)
			return
		}
		if previous.Text != nil && !bytes.Equal(previous.Text, change.Running) && !bytes.Equal(entry.Text, change.Running) {
			s.env.Log.Warningf("Revision %d replaces a corosync.conf that was edited by other means; 'corosyncctl config history' on this node has it", revision.Number)
		}
		s.record = change.Record
		s.installed(change)
		s.activate(file, changesVotes)
	})
}

func installValid(store storage.Store, change *storage.Change, file *assess.File, self uint32) error {
	switch {
	case file.StartErr != nil:
		return fmt.Errorf("it is not valid here: %w", file.StartErr)
	case file.AtStart.NodeID != self:
		return fmt.Errorf("it gives this node the ID %d; %s", file.AtStart.NodeID, rejoin)
	case fingerprint(file.AtStart.Crypto.Key) != change.Record.StagedKey:
		return errors.New("this node lacks its key; " + rejoin)
	}
	if err := store.Stage(change); err != nil {
		store.Discard()
		return err
	}
	return store.Install(change)
}

// activate waits for a reload, which may have read the previous file.
func (s *Sync) activate(file *assess.File, changesVotes bool) {
	if s.env.Occupied() {
		s.env.Turns.After(tickInterval, func() { s.activate(file, changesVotes) })
		return
	}
	s.adopting = false
	_, _, err := file.Candidate.Preview(s.env.Keys(), s.env.Config())
	if err == nil && changesVotes {
		s.announceChange(file.AtStart)
	}
	if err == nil {
		err = s.apply(file.Candidate, false)
	}
	defer s.announce(s.env.Ring().Seq, s.env.Members())
	if err != nil {
		s.lagBehind(s.record.Installed, fmt.Errorf("it is installed, but needs 'systemctl restart corosync': %w", err))
		return
	}
	s.env.Log.Noticef("Caught up with configuration revision %d", s.record.Installed.Number)
	s.forgetPeers()
}
