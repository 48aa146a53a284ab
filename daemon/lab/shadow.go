//go:build linux

package lab

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// shadowDir lets the caller's mount namespace add entries to dir without changing the original. scratch is a path prefix for
// working directories.
func shadowDir(dir, scratch string) error {
	upper, work := scratch+".up", scratch+".work"
	if err := errors.Join(os.MkdirAll(upper, 0o755), os.MkdirAll(work, 0o755)); err != nil {
		return err
	}
	if unix.Mount("overlay", dir, "overlay", 0, fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", dir, upper, work)) == nil {
		return nil
	}
	// The kernel refuses an overlay whose upper directory is on another overlay, as in most containers, and in a user
	// namespace one that would uncover inherited mount points. A tmpfs with a bind mount for each entry works there too.
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	if err := unix.Mount("tmpfs", upper, "tmpfs", 0, "mode=755"); err != nil {
		return fmt.Errorf("mount tmpfs: %w", err)
	}
	for _, entry := range entries {
		from := filepath.Join(dir, entry.Name())
		if err := bindEntry(from, filepath.Join(upper, entry.Name()), entry.Type()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("bind %s: %w", from, err)
		}
	}
	return os.NewSyscallError("move mount", unix.Mount(upper, dir, "", unix.MS_MOVE, ""))
}

func bindEntry(from, to string, kind fs.FileMode) (err error) {
	switch kind {
	case fs.ModeSymlink:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case fs.ModeDir:
		err = os.Mkdir(to, 0o755)
	default:
		err = os.WriteFile(to, nil, 0o644)
	}
	if err != nil {
		return err
	}
	return unix.Mount(from, to, "", unix.MS_BIND|unix.MS_REC, "")
}
