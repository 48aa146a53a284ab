package diskfile

import (
	"errors"
	"os"
	"path/filepath"
)

// Exists reports whether a path leads to a file or a directory.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// Sync makes a file, or the entries of a directory, durable.
func Sync(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// Commit closes a temporary file and renames it to path, atomically and durably. After writeErr or another failure it
// removes the file instead, which frees a full disk.
func Commit(temporary *os.File, writeErr error, path string) error {
	err := errors.Join(writeErr, temporary.Sync(), temporary.Close())
	if err == nil {
		err = os.Rename(temporary.Name(), path)
	}
	if err != nil {
		_ = os.Remove(temporary.Name())
		return err
	}
	return Sync(filepath.Dir(path))
}
