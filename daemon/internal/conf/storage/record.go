package storage

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
)

// formatVersion is that of the record and of the history entries.
const formatVersion = 1

// Record is what a node must know of its transactions after a crash.
type Record struct {
	Version int `json:"version"`
	// Promised is the highest revision number that this node has staged. Another node may have committed it.
	Promised uint64 `json:"promised"`
	// Installed is the last revision whose files this node has installed completely.
	Installed Revision `json:"installed"`
	// Staged is the last revision that was staged, and StagedKey the fingerprint of its key.
	Staged    Revision `json:"staged"`
	StagedKey string   `json:"staged_key,omitempty"`
	// Switch is set until all nodes are known to agree on the result.
	Switch *Switch `json:"switch,omitempty"`
	// Superseded is set once the node knows of a quorate ring with a later revision.
	Superseded *Superseded `json:"superseded,omitempty"`
	// Undecided has the votes of the staged revision by node ID, if a tie breaker decides on them and the outcome is unknown.
	Undecided map[uint32]uint32 `json:"undecided,omitempty"`
}

// Superseded applies as long as the node has the file that it had then.
type Superseded struct {
	By       Revision `json:"by"`
	Revision Revision `json:"revision"`
	Digest   string   `json:"digest"`
}

// Switch is a change of the key or the algorithms.
type Switch struct {
	From Crypto `json:"from"`
	To   Crypto `json:"to"`
}

// Crypto is the stored form of config.Crypto.
type Crypto struct {
	Model  string `json:"model"`
	Cipher string `json:"cipher"`
	Hash   string `json:"hash"`
	Key    []byte `json:"key"`
}

// RecordPath returns the file of the record.
func (s Store) RecordPath() string { return filepath.Join(s.StateDir, "config", "record.json") }

// Load returns the record, which is empty before the first transaction.
func (s Store) Load() (Record, error) {
	var r Record
	if err := s.readJSON(s.RecordPath(), &r, &r.Version); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Record{}, err
	}
	return r, nil
}

func (s Store) readJSON(path string, into any, version *int) error {
	data, err := s.Disk.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s is damaged: %w", path, err)
	}
	if *version != formatVersion {
		return fmt.Errorf("%s has format version %d, but this release reads version %d", path, *version, formatVersion)
	}
	return nil
}

// Save replaces the record.
func (s Store) Save(r Record) error {
	if err := s.stageRecord(r); err != nil {
		return err
	}
	return s.Disk.Rename(s.RecordPath()+stagedSuffix, s.RecordPath())
}

func (s Store) stageRecord(r Record) error {
	r.Version = formatVersion
	return s.createJSON(s.RecordPath()+stagedSuffix, r)
}

func (s Store) createJSON(path string, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return s.Disk.Create(path, append(data, '\n'), "")
}
