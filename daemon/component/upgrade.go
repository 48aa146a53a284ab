package component

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// Upgrade replaces, live, each service and quorum provider whose executable or plug-in has changed on disk. A service
// that would lose state or clients, or whose new process fails, keeps its old process.
//
// done is called once, on the loop, after Upgrade has returned. Its error joins one single-line error for each
// service that failed, which begins with the name. Services are replaced concurrently; a new process that hangs delays
// done by a minute.
//
// Call it after a takeover. Release 06049e7 does not, so services follow a downgrade only if the daemon also calls it,
// and waits for done, before it hands over.
func (s *Supervisor) Upgrade(done func(error)) {
	errs := make([]error, len(s.list))
	pending := len(s.list) + 1
	release := func() {
		if pending--; pending == 0 {
			done(errors.Join(errs...))
		}
	}
	for i, c := range s.list {
		s.upgrade(c, func(err error) {
			errs[i] = err
			release()
		})
	}
	s.cfg.Loop.After(0, release)
}

func (s *Supervisor) upgrade(c *component, done func(error)) {
	p := c.current
	if p == nil || c.leaving { // a restart uses the file on disk
		done(nil)
		return
	}
	started := time.Now().Add(-s.cfg.Loop.Now().Sub(p.since))
	var changed bool
	var err error
	s.cfg.Offload(func() { changed, err = outdated(p.PID, p.Program, started) }, func() {
		switch {
		case c.current != p || s.over:
			done(nil)
		case err != nil:
			done(fmt.Errorf("%s: %w; the old process keeps running", c.Name, err))
		case changed:
			s.beginReplacement(c, p.Program, true, done)
		default:
			done(nil)
		}
	})
}

// outdated reports whether program has changed since the process was started. It needs no record of the file, so it
// also works for processes that an earlier daemon started.
func outdated(pid int, program string, started time.Time) (bool, error) {
	if filepath.Ext(program) == plugins {
		if changed, err := changedSince(program, started); changed || err != nil {
			return changed, err
		}
		program = runner()
	}
	if isScript(program) { // the kernel knows only the interpreter
		return changedSince(program, started)
	}
	installed, err := os.Stat(program)
	if err != nil {
		return false, err
	}
	running, err := os.Stat(fmt.Sprintf("/proc/%d/exe", pid))
	if err != nil { // the process may have changed its user
		return changedSince(program, started)
	}
	return !os.SameFile(installed, running), nil
}

func isScript(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	var magic [2]byte
	_, err = io.ReadFull(f, magic[:])
	return err == nil && string(magic[:]) == "#!"
}

// changedSince looks at the ctime of a file and of a symbolic link to it. Package managers preserve the mtime.
func changedSince(path string, t time.Time) (bool, error) {
	for _, stat := range []func(string, *unix.Stat_t) error{unix.Stat, unix.Lstat} {
		var st unix.Stat_t
		if err := stat(path, &st); err != nil {
			return false, &os.PathError{Op: "stat", Path: path, Err: err}
		}
		if time.Unix(st.Ctim.Unix()).After(t) {
			return true, nil
		}
	}
	return false, nil
}
