package ctl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/backup"
)

const (
	kindBackup   = "backup"
	kindDiverged = "diverged-snapshot"
	kindChanges  = "diverged-changes"
)

// snapshotReport describes a file.
type snapshotReport struct {
	File   string `json:"file"`
	Kind   string `json:"kind"`
	Format int    `json:"format,omitempty"`
	backup.Header
	*backup.Summary
	Changes       []backup.Change `json:"changes,omitempty"`
	RestoredToken uint64          `json:"restored_token,omitempty,string"`
}

// kindOfFile goes by the name. By its content, a backup whose first sector is zeroed would pass as a diverged snapshot.
func kindOfFile(path string) string {
	switch diverged := strings.HasPrefix(filepath.Base(path), "diverged-"); {
	case diverged && filepath.Ext(path) == ".snapshot":
		return kindDiverged
	case diverged && filepath.Ext(path) == ".changes":
		return kindChanges
	}
	return kindBackup
}

// open returns the snapshot in a file.
func (r *snapshotReport) open(file io.Reader) (snapshot io.Reader, err error) {
	switch r.Kind {
	case kindChanges:
		return nil, errors.New("it has single changes, not a state; list them with 'corosyncctl snapshot inspect'")
	case kindDiverged:
		return file, nil
	}
	r.Format = backup.Version
	r.Header, snapshot, err = backup.Decode(file)
	return snapshot, err
}

// read checks a whole file, and describes it.
func (r *snapshotReport) read(file io.Reader) (err error) {
	if r.Kind == kindChanges {
		r.Changes, err = backup.ReadChanges(file)
		return err
	}
	snapshot, err := r.open(file)
	if err == nil {
		r.Summary = new(backup.Summary)
		*r.Summary, err = backup.Summarize(snapshot)
	}
	return err
}

// withSnapshotFile opens a file or standard input for use, and reports it unless that fails.
func (s *session) withSnapshotFile(ctx context.Context, activity, path string, use func(*snapshotReport, *progress) error) error {
	r, bar := &snapshotReport{File: path, Kind: kindOfFile(path)}, s.newProgress(ctx, activity, nil, 0)
	defer bar.clear()
	if path == "-" {
		bar.source = s.input()
	} else {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer func() { _ = f.Close() }()
		if info, err := f.Stat(); err == nil {
			bar.total = info.Size()
		}
		bar.source = f
	}
	err := use(r, bar)
	if err == nil {
		s.report.Snapshot = r
	}
	return err
}

func (s *session) checkSnapshot(ctx context.Context, path string) error {
	return s.withSnapshotFile(ctx, "Checking", path, func(r *snapshotReport, file *progress) error {
		if err := r.read(file); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		return nil
	})
}

func (s *session) verifySnapshot(ctx context.Context, args []string) error {
	if err := s.checkSnapshot(ctx, args[0]); err != nil {
		return err
	}
	if r := s.report.Snapshot; r.Kind == kindBackup {
		s.say("%s is an intact backup of service %q.", r.File, r.Service)
	} else {
		r.Changes = nil
		s.say("%s is well-formed. It has no checksum, so its content cannot be verified.", r.File)
	}
	return nil
}

func (s *session) inspectSnapshot(ctx context.Context, args []string) error {
	if err := s.checkSnapshot(ctx, args[0]); err != nil {
		return err
	}
	r := s.report.Snapshot
	row := func(name, format string, args ...any) {
		s.print(fmt.Sprintf("%-18s%s\n", name+":", fmt.Sprintf(format, args...)))
	}
	if r.Kind == kindBackup {
		row("Kind", "backup, format version %d", r.Format)
		row("Service", "%q, version %q", r.Service, r.ServiceVersion)
		row("Source", "node %d of cluster %q", r.Node, r.Cluster)
		row("Time", "%s", r.Time.Local().Format(time.RFC3339))
		row("Fencing token", "%d", r.Token)
	} else {
		row("Kind", "%s, without a checksum", r.Kind)
	}
	if r.Summary != nil {
		row("Snapshot version", "%d", r.SnapshotVersion)
		row("Clients", "%d", r.Clients)
		row("Size", "%s", byteCount(r.Bytes))
		row("SHA-256", "%s", r.SHA256)
	}
	for _, c := range r.Changes {
		row("Change", "%d from node %d, %s: %.200q", c.Position, c.Node, byteCount(int64(len(c.Data))), c.Data)
	}
	return s.writeErr
}
