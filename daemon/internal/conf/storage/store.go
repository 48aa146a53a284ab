package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/process/selinux"
)

// stagedSuffix differs from the names that people give to their drafts, because staged files are deleted.
const stagedSuffix = ".ctl-staged"

// Store is the files of one node.
type Store struct {
	Disk           Disk
	Conf, StateDir string
	KeyFile        string // empty if there is none
}

// Change is a new revision.
type Change struct {
	Entry api.Entry
	Key   []byte // nil leaves the key file alone
	// Running is the file that the daemon uses.
	Running []byte
	// Record is saved by Stage. Install advances its field Installed to Staged.
	Record Record
}

// Enabled reports whether the administrator lets peers replace the files.
func (s Store) Enabled() bool { return s.Disk.Exists(api.EnablePath(s.Conf)) }

// Obstacle returns why the files cannot be replaced, and how to proceed.
func (s Store) Obstacle() error {
	if s.Disk.Exists("/etc/pve") {
		return errors.New("/etc/pve exists, and Proxmox VE overwrites corosync.conf from there; use pvecm, or edit /etc/pve/corosync.conf")
	}
	if !s.Enabled() {
		return errors.New("configuration changes from the cluster are not enabled; run 'corosyncctl enable' on each node")
	}
	return s.CanReplace(s.Conf)
}

// CanReplace returns why a file cannot be replaced.
func (s Store) CanReplace(path string) error {
	path = s.Disk.Resolve(path)
	if disk, ok := s.Disk.(replaceChecker); ok {
		if err := disk.checkReplace(path); err != nil && !errors.Is(err, syscall.EROFS) { // explain has a remedy for that
			return err
		}
	}
	dir := filepath.Dir(path)
	return explain(dir, s.Disk.Writable(dir))
}

func explain(dir string, err error) error {
	switch {
	case errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%s is read-only for the daemon; corosync.service needs ReadWritePaths=%[1]s, "+
			"which takes effect with a restart, not with a live upgrade; or its file system is mounted read-only", dir)
	case err != nil:
		return fmt.Errorf("cannot write to %s: %w", dir, selinux.Explain(err, "dir write", dir))
	}
	return nil
}

// Stage writes the new files beside the current ones. After an error, call Discard.
func (s Store) Stage(c *Change) error {
	if err := s.stageFile(s.Conf, c.Entry.Text); err != nil {
		return err
	}
	if c.Key != nil {
		if err := s.stageFile(s.KeyFile, c.Key); err != nil {
			return err
		}
	}
	return explain(s.StateDir, s.stageState(c))
}

func (s Store) stageFile(path string, data []byte) error {
	path = s.Disk.Resolve(path)
	if err := s.CanReplace(path); err != nil { // Install must not fail, because other nodes have committed by then
		return err
	}
	return explain(filepath.Dir(path), s.Disk.Create(path+stagedSuffix, data, path))
}

func (s Store) stageState(c *Change) error {
	if err := s.preserve(c); err != nil {
		return err
	}
	if err := s.stageEntry(stagedEntry, c.Entry); err != nil {
		return err
	}
	if err := s.Save(c.Record); err != nil {
		return err
	}
	after := c.Record
	after.Installed, after.Superseded, after.Undecided = after.Staged, nil, nil
	return s.stageRecord(after)
}

// Install puts the staged files in place.
func (s Store) Install(c *Change) error {
	_ = s.preserve(c) // an edit since Stage; the other nodes have committed, so a full disk must not stop this one
	paths := []string{s.Disk.Resolve(s.Conf)}
	if c.Key != nil {
		paths = append(paths, s.Disk.Resolve(s.KeyFile))
	}
	for _, path := range append(paths, s.RecordPath()) {
		if err := s.Disk.Rename(path+stagedSuffix, path); err != nil {
			return err
		}
	}
	return s.appendEntry(stagedEntry, c.Record.Staged.Number)
}

// Discard removes the staged files. The next Stage replaces any that remain.
func (s Store) Discard() {
	for _, path := range []string{s.Conf, s.KeyFile, s.RecordPath()} {
		if path != "" {
			_ = s.Disk.Remove(s.Disk.Resolve(path) + stagedSuffix)
		}
	}
	_ = s.Disk.Remove(s.historyPath(stagedEntry))
}

// Retire keeps the daemon from starting again, and deletes the cluster's keys.
func (s Store) Retire() error {
	if err := s.Disk.Rename(s.Conf, s.Conf+".removed"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, path := range append(s.keyCopies(), s.KeyFile, s.RecordPath(), api.EnablePath(s.Conf)) {
		_ = s.Disk.Remove(path) // the node must stop in any case, and only a rotation revokes its key
	}
	return nil
}

// keyCopies returns the files that a repeated join has left beside the key file, and that have the same key.
func (s Store) keyCopies() (paths []string) {
	key, err := s.Disk.ReadFile(s.KeyFile)
	if err != nil {
		return nil
	}
	names, _ := s.Disk.List(filepath.Dir(s.KeyFile))
	for _, name := range names {
		if path := filepath.Join(filepath.Dir(s.KeyFile), name); strings.HasPrefix(path, s.KeyFile+".before.") {
			if other, _ := s.Disk.ReadFile(path); bytes.Equal(other, key) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
