package transaction_test

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"syscall"
)

// disk is a file system in memory.
type disk struct {
	files map[string][]byte
	// crashIn counts the changes until the power fails in the middle of one; 0 is never.
	crashIn  int
	crashed  bool
	full     bool
	readOnly bool
}

var errPower = errors.New("power failure")

func (d *disk) change() error {
	if d.crashIn > 0 {
		d.crashIn--
		d.crashed = d.crashIn == 0
	}
	if d.crashed {
		return errPower
	}
	return d.Writable("")
}

func (d *disk) ReadFile(path string) ([]byte, error) {
	if !d.Exists(path) {
		return nil, fs.ErrNotExist
	}
	return slices.Clone(d.files[path]), nil
}

func (d *disk) Create(path string, data []byte, _ string) error {
	if d.crashIn == 1 {
		d.files[path] = slices.Clone(data[:len(data)/2])
	}
	if err := d.change(); err != nil {
		return err
	}
	if d.full {
		return syscall.ENOSPC
	}
	d.files[path] = slices.Clone(data)
	return nil
}

func (d *disk) Rename(from, to string) error {
	data := d.files[from]
	err := d.Remove(from)
	if err == nil {
		d.files[to] = data
	}
	return err
}

func (d *disk) Remove(path string) error {
	if !d.Exists(path) {
		return fs.ErrNotExist
	}
	err := d.change()
	if err == nil {
		delete(d.files, path)
	}
	return err
}

func (d *disk) List(dir string) (names []string, err error) {
	for _, path := range slices.Sorted(maps.Keys(d.files)) {
		if filepath.Dir(path) == dir {
			names = append(names, filepath.Base(path))
		}
	}
	return names, nil
}

func (d *disk) Exists(path string) bool {
	_, ok := d.files[path]
	return ok
}

func (d *disk) Resolve(path string) string { return path }

func (d *disk) Writable(string) error {
	if d.readOnly {
		return syscall.EROFS
	}
	return nil
}
