package harness

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

// Systems has the base systems of containers and virtual machines, which take minutes to install.
const Systems = "/var/tmp/corosync-systems"

// Cache creates dir with fill, unless it exists. Other processes wait for the result, and never see a partial one.
func Cache(dir string, fill func(partial string) error) error {
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	unlock, err := lock(dir+".lock", unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	if exists(dir) {
		return nil
	}
	partial := dir + ".partial"
	if err := errors.Join(os.RemoveAll(partial), os.Mkdir(partial, 0o755), os.Chmod(partial, 0o755)); err != nil {
		return err
	}
	if err := fill(partial); err != nil {
		return err
	}
	return os.Rename(partial, dir)
}

// lock holds a flock(2) lock until unlock is called or the process exits.
func lock(path string, how int) (unlock func(), err error) {
	fd, err := unix.Open(path, unix.O_CREAT|unix.O_RDONLY|unix.O_CLOEXEC, 0o600)
	if err == nil {
		if err = unix.Flock(fd, how); err == nil {
			return func() { _ = unix.Close(fd) }, nil
		}
		_ = unix.Close(fd)
	}
	return nil, fmt.Errorf("locking %s: %w", path, err)
}

// sharedDir is where the test processes of one user share files. It is not in the home directory, because tests run
// executables as other users. Its name comes from there, because in a user namespace everybody is root.
var sharedDir = sync.OnceValues(func() (string, error) {
	home, _ := os.UserHomeDir() // may be empty
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("corosync-tests-%.4x", sha256.Sum256([]byte(home+os.Getenv("USER")))))
	var stat unix.Stat_t
	if err := errors.Join(os.MkdirAll(dir, 0o755), unix.Lstat(dir, &stat)); err != nil {
		return "", err
	}
	if int(stat.Uid) != os.Geteuid() {
		return "", fmt.Errorf("%s belongs to another user: remove it, or set TMPDIR", dir)
	}
	return dir, os.Chmod(dir, 0o755)
})

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
