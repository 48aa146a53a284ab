package incident

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/corosync-go/corosync/daemon/internal/process/statefile"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// The limits of what is loaded. maxLines is eight times the history.
const (
	maxFileSize = 16 << 20
	maxLines    = 4096
)

// header is the first line of the file; docs/diagnosis-reference.md describes the format.
type header struct {
	Version int    `json:"version"`
	LastID  uint64 `json:"last_id"`
	FirstID uint64 `json:"first_id"`
	Run     run    `json:"run"`
}

// Loaded is a history as it was read from the state directory.
type Loaded struct {
	path    string
	history history
	run     run
	problem error
}

// Load reads the history in dir. marker, optional, is a path in a directory that a reboot empties. Load blocks, and cannot
// fail: a file that this release cannot read whole is kept under another name.
func Load(dir, marker string) *Loaded {
	l := &Loaded{path: filepath.Join(dir, ipcmsg.IncidentFile), run: run{Boot: identifyBoot(marker)}}
	lines, err := statefile.Read(l.path)
	if err == nil && len(lines) > 0 {
		err = l.decode(lines[:min(len(lines), maxLines)])
	}
	if info, statErr := os.Stat(l.path); len(lines) > maxLines || statErr == nil && info.Size() > maxFileSize {
		err = fmt.Errorf("it exceeds %d MiB or %d lines", maxFileSize>>20, maxLines)
	}
	if err != nil {
		aside := l.path + ".unreadable"
		if l.problem = fmt.Errorf("cannot read %s: %w", l.path, err); os.Rename(l.path, aside) == nil {
			l.problem = fmt.Errorf("%w; the file is kept as %s", l.problem, aside)
		}
	}
	return l
}

// decode keeps the entries that it can read, and returns the first error.
func (l *Loaded) decode(lines [][]byte) (problem error) {
	var h header
	switch err := json.Unmarshal(lines[0], &h); {
	case err != nil:
		problem = fmt.Errorf("line 1: %w", err)
	case h.Version != ipcmsg.IncidentVersion:
		return fmt.Errorf("it has version %d, but this release reads version %d", h.Version, ipcmsg.IncidentVersion)
	default:
		l.run.previous, l.history.lastID, l.history.firstID = &h.Run, h.LastID, h.FirstID
	}
	for i, line := range lines[1:] {
		rec := &record{encoded: line}
		if err := json.Unmarshal(line, rec); err != nil {
			if problem == nil {
				problem = fmt.Errorf("line %d: %w", i+2, err)
			}
			continue
		}
		if rec.logged = rec.Cause; rec.Pending { // its survey ended with the process
			rec.Pending, rec.encoded = false, nil
		}
		l.history.records, l.history.lastID = append(l.history.records, rec), max(l.history.lastID, rec.ID)
	}
	return problem
}

func (r *Recorder) lines() [][]byte {
	first, err := json.Marshal(header{Version: ipcmsg.IncidentVersion, LastID: r.lastID, FirstID: r.firstID, Run: r.run})
	if err != nil { // a year beyond 9999
		first = fmt.Appendf(nil, `{"version":%d}`, ipcmsg.IncidentVersion)
	}
	lines := [][]byte{first}
	for _, rec := range r.records {
		lines = append(lines, rec.encode())
	}
	return lines
}
