package host

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// Exists reports whether there is anything at a path.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// WriteFile replaces a file atomically and durably.
func WriteFile(path string, data []byte, mode fs.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }()
	_, err = f.Write(data)
	if err := cmp.Or(err, f.Chmod(mode), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return cmp.Or(dir.Sync(), dir.Close())
}

// Backup replaces files, keeps each predecessor as NAME.before.N, and can restore them.
type Backup struct {
	// Kept lists the predecessors.
	Kept []string
	undo []func() error
}

// Replace writes a file. A crash leaves the old or the new content at the path.
func (b *Backup) Replace(path string, data []byte, mode fs.FileMode) error {
	if err := b.keep(path, os.Link); err != nil {
		return err
	}
	return WriteFile(path, data, mode)
}

// MoveAside frees a path. Restore also deletes what is created there later.
func (b *Backup) MoveAside(path string) error { return b.keep(path, os.Rename) }

// Empty replaces a directory, if it has entries, with an empty one of the same owner and mode.
func (b *Backup) Empty(dir string) error {
	if entries, _ := os.ReadDir(dir); len(entries) == 0 {
		return nil
	}
	var st syscall.Stat_t
	if err := syscall.Stat(dir, &st); err != nil {
		return &fs.PathError{Op: "stat", Path: dir, Err: err}
	}
	if err := b.MoveAside(dir); err != nil {
		return err
	}
	return cmp.Or(os.Mkdir(dir, 0o700), os.Chown(dir, int(st.Uid), int(st.Gid)), os.Chmod(dir, fs.FileMode(st.Mode).Perm()))
}

func (b *Backup) keep(path string, save func(from, to string) error) error {
	if !Exists(path) {
		b.undo = append(b.undo, func() error { return os.RemoveAll(path) })
		return nil
	}
	kept := path
	for n := 1; Exists(kept); n++ {
		kept = fmt.Sprintf("%s.before.%d", path, n)
	}
	if err := save(path, kept); err != nil {
		return err
	}
	b.Kept = append(b.Kept, kept)
	b.undo = append(b.undo, func() error { return cmp.Or(os.RemoveAll(path), os.Rename(kept, path)) })
	return nil
}

// Restore undoes all replacements.
func (b *Backup) Restore() (err error) {
	for _, undo := range slices.Backward(b.undo) {
		err = errors.Join(err, undo())
	}
	*b = Backup{}
	return err
}
