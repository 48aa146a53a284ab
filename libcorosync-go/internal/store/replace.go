package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	bolt "go.etcd.io/bbolt"
)

const damagedSuffix = ".damaged"

// replacement puts a new database at a path. After a crash, the path has the old file or all of the new one, so an empty or
// partial database is always damage.
type replacement struct {
	path string
	// locked says that the caller holds the old file. Otherwise there was none, and one that has appeared since stays.
	locked bool
	fill   func(*bolt.DB) error
}

// run returns the names under which the old database and its journal are preserved.
func (r replacement) run() (preserved []string, err error) {
	f, err := openLocked(r.path+".new", os.O_CREATE, lockTimeout)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = os.Remove(f.Name()) // it may fill the disk
		}
		_ = f.Close()
	}()
	if !r.locked && exists(r.path) {
		return nil, os.Remove(f.Name())
	}
	if err := f.Truncate(0); err != nil {
		return nil, err
	}
	err = withDatabase(f, func(db *bolt.DB) (err error) {
		if err = r.fill(db); err == nil {
			preserved, err = preserve(r.path, journalPath(r.path))
		}
		if err != nil {
			return err
		}
		return r.install(f.Name())
	})
	return preserved, err
}

func (r replacement) install(temporary string) error {
	if err := os.Rename(temporary, r.path); err != nil {
		return err
	}
	if err := syncDir(filepath.Dir(r.path)); err != nil {
		return err
	}
	return removeJournal(r.path) // the new head does not refer to it
}

func leaveEmpty(*bolt.DB) error { return nil }

// preserve gives a second name to each of the files that exists: NAME.damaged, or else NAME.2.damaged and so on.
func preserve(paths ...string) (names []string, _ error) {
	suffix := damagedSuffix
	for n := 2; slices.ContainsFunc(paths, func(path string) bool { return exists(path + suffix) }); n++ {
		suffix = fmt.Sprintf(".%d%s", n, damagedSuffix)
	}
	for _, path := range paths {
		if err := os.Link(path, path+suffix); err == nil {
			names = append(names, filepath.Base(path)+suffix)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	if len(names) == 0 {
		return nil, nil
	}
	return names, syncDir(filepath.Dir(paths[0]))
}

// repair replaces a damaged or missing file, and reports that.
func (d *Dir) repair(r replacement, cause error, consequence string) error {
	preserved, err := r.run()
	if err != nil {
		return fmt.Errorf("%w, and cannot be replaced: %w", cause, err)
	}
	if len(preserved) > 0 {
		consequence += ". Preserved: " + strings.Join(preserved, ", ")
	}
	d.warn("%s: %v. %s", r.path, cause, consequence)
	return nil
}
