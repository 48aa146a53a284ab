package storage

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// Disk is a file system whose changes are durable when a call returns.
type Disk interface {
	ReadFile(path string) ([]byte, error)
	// Create writes a new file, and its directories. It copies owner, mode, ACL and label from the file like; without
	// that, the file is private.
	Create(path string, data []byte, like string) error
	Rename(from, to string) error
	Remove(path string) error
	// List returns the sorted names in a directory.
	List(dir string) ([]string, error)
	Exists(path string) bool
	// Resolve follows symbolic links, if the file exists.
	Resolve(path string) string
	Writable(dir string) error
}

// replaceChecker is a Disk that knows more obstacles than a directory's permissions. Disk itself is part of released API.
type replaceChecker interface{ checkReplace(path string) error }

// OS is the Disk of a real machine.
type OS struct{}

// ReadFile implements Disk.
func (OS) ReadFile(path string) ([]byte, error) { return braceconf.ReadFile(path) }

// Create implements Disk.
func (OS) Create(path string, data []byte, like string) error {
	if err := makeDir(filepath.Dir(path)); err != nil {
		return err
	}
	_ = os.Remove(path) // O_EXCL reports a failure
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.Write(data); err == nil {
		err = errors.Join(diskfile.CopyAttributes(f, like), f.Sync())
	}
	if err = errors.Join(err, f.Close()); err != nil {
		_ = os.Remove(path) // frees a full disk
	}
	return err
}

func makeDir(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return err
	}
	if err := makeDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return diskfile.Sync(filepath.Dir(dir))
}

// Rename implements Disk.
func (OS) Rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return diskfile.Sync(filepath.Dir(to))
}

// Remove implements Disk.
func (OS) Remove(path string) error {
	if err := os.Remove(path); err != nil {
		return err
	}
	return diskfile.Sync(filepath.Dir(path))
}

// List implements Disk.
func (OS) List(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, err
}

// Exists implements Disk.
func (OS) Exists(path string) bool { return diskfile.Exists(path) }

// Resolve implements Disk.
func (OS) Resolve(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}

// Writable implements Disk.
func (OS) Writable(dir string) error { return unix.Access(dir, unix.W_OK) }

func (OS) checkReplace(path string) error { return diskfile.CheckReplace(path) }
