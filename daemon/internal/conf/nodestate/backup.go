package nodestate

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
)

// Exists reports whether there is anything at a path.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// WriteFile replaces a file atomically and durably. It keeps the attributes of the old file; mode is for a new one.
func WriteFile(path string, data []byte, mode fs.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return diskfile.Commit(f, cmp.Or(err, setAttributes(f, path, mode)), path)
}

// setAttributes does not let a secret inherit the permissions of a file that everybody may read.
func setAttributes(f *os.File, path string, mode fs.FileMode) error {
	old, err := os.Lstat(path)
	if err != nil || !old.Mode().IsRegular() || mode&0o077 == 0 && old.Mode()&0o004 != 0 {
		return f.Chmod(mode)
	}
	return diskfile.CopyAttributes(f, path)
}

// Backup replaces files, keeps each predecessor as NAME.before.N, and can restore them.
type Backup struct {
	// Kept lists the predecessors.
	Kept []string
	undo []func() error
}

// Replace writes a file. A crash leaves the old or the new content at the path.
func (b *Backup) Replace(path string, data []byte, mode fs.FileMode) error {
	if err := diskfile.CheckReplace(path); err != nil {
		return err
	}
	undo := func() error { return os.RemoveAll(path) }
	if Exists(path) {
		kept, err := b.keep(path, path)
		if err != nil {
			return err
		}
		undo = func() error { return os.Rename(kept, path) }
	}
	b.undo = append(b.undo, undo)
	return WriteFile(path, data, mode)
}

// Preserve lets Restore write back a small file that somebody else is about to replace. It keeps no copy on disk.
func (b *Backup) Preserve(path string) error {
	data, err := os.ReadFile(path)
	if err == nil {
		b.undo = append(b.undo, func() error { return WriteFile(path, data, 0o600) })
	}
	return err
}

// Move renames a file or directory, which copies nothing. A directory that cannot be renamed, or that is a link to another
// disk, is emptied instead.
func (b *Backup) Move(path string) error {
	kept := freeName(path)
	if _, err := os.Readlink(path); err == nil || os.Rename(path, kept) != nil {
		return b.Empty(path)
	}
	b.Kept = append(b.Kept, kept)
	b.undo = append(b.undo, func() error { return cmp.Or(os.RemoveAll(path), os.Rename(kept, path)) })
	return diskfile.Sync(filepath.Dir(path))
}

// Empty deletes the entries of a directory, if it exists. Restore also deletes later ones. The directory itself stays,
// because it cannot be renamed if it is a mount point or on overlayfs.
func (b *Backup) Empty(dir string) error {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		kept, err := b.keep(dir, dir+"/.")
		if err != nil {
			return err
		}
		b.undo = append(b.undo, func() error {
			if err := copyAll(kept+"/.", dir); err != nil {
				return err
			}
			return os.RemoveAll(kept)
		})
	}
	b.undo = append(b.undo, func() error { return removeEntries(dir) })
	return removeEntries(dir)
}

// remove deletes a file, or the entries of a directory.
func remove(path string) error {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return os.Remove(path)
	}
	return removeEntries(path)
}

func removeEntries(dir string) error {
	entries, err := os.ReadDir(dir)
	if os.IsNotExist(err) {
		return nil
	}
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

func freeName(path string) string {
	for n := 1; ; n++ {
		if kept := fmt.Sprintf("%s.before.%d", path, n); !Exists(kept) {
			return kept
		}
	}
}

// keep copies source to the first free name for a predecessor of path.
func (b *Backup) keep(path, source string) (string, error) {
	kept := freeName(path)
	if err := copyAll(source, kept); err != nil {
		return "", errors.Join(err, os.RemoveAll(kept))
	}
	b.Kept = append(b.Kept, kept)
	return kept, nil
}

// copyAll copies durably, with owners, modes and security labels.
func copyAll(from, to string) error {
	cmd := exec.Command("cp", "-a", "--", from, to)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C is for the caller to handle
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("copy %s: %w: %s", from, err, bytes.TrimSpace(out))
	}
	return filepath.WalkDir(to, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.IsDir() && !e.Type().IsRegular() {
			return err
		}
		return diskfile.Sync(path)
	})
}

// Restore undoes all replacements.
func (b *Backup) Restore() (err error) {
	for _, undo := range slices.Backward(b.undo) {
		err = errors.Join(err, undo())
	}
	*b = Backup{}
	return err
}
