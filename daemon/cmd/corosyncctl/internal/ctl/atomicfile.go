package ctl

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// createAtomically gives a file of mode 0600 its name only when it is complete and on disk.
func createAtomically(path string, replace bool, write func(io.Writer) error) error {
	if err := checkTarget(path, replace); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	f, err := os.CreateTemp(dir.Name(), ".corosyncctl-*.partial")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }()
	if err = write(f); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if os.Link(f.Name(), path) != nil { // the name exists, or the file system has no hard links
		if err = checkTarget(path, replace); err == nil {
			err = os.Rename(f.Name(), path)
		}
	}
	return errors.Join(err, dir.Sync())
}

func checkTarget(path string, replace bool) error {
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s exists and is not a regular file", path)
	case !replace:
		return fail(api.NeedsForce, "%s exists; use --force to replace it", path)
	}
	return nil
}
