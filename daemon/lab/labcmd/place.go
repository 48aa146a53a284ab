//go:build linux

package labcmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// place is the directory of a lab: the socket, the keeper's log and the nodes' files.
type place struct{ name, dir string }

var nameForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,31}$`)

// findPlace says where the lab with this name is, or would be. A lab is for its user alone: he is root on its nodes.
func findPlace(name string) (place, error) {
	if !nameForm.MatchString(name) {
		return place{}, fmt.Errorf("--name %q: use at most 32 letters, digits, - and _", name)
	}
	uid := os.Getuid()
	base := fmt.Sprintf("/tmp/corosync-lab-%d", uid)
	for _, d := range []string{os.Getenv("XDG_RUNTIME_DIR"), fmt.Sprintf("/run/user/%d", uid)} {
		if filepath.IsAbs(d) && private(d) == nil {
			base = filepath.Join(d, "corosync-lab")
			break
		}
	}
	return place{name, filepath.Join(base, name)}, nil
}

// private returns an error unless the directory is the user's, and closed to others.
func private(dir string) error {
	var st unix.Stat_t
	if err := unix.Lstat(dir, &st); err != nil {
		return &os.PathError{Op: "open", Path: dir, Err: err}
	}
	if st.Mode&unix.S_IFMT != unix.S_IFDIR || st.Uid != uint32(os.Getuid()) || st.Mode&0o077 != 0 {
		return fmt.Errorf("%s must be a directory owned by you with mode 0700; remove it", dir)
	}
	return nil
}

func (p place) socket() string { return filepath.Join(p.dir, "socket") }
func (p place) log() string    { return filepath.Join(p.dir, "keeper.log") }

// errTaken says that the keeper of a lab lives.
var errTaken = errors.New("this lab already has a supervisor")

// take makes the directory anew and locks it. The keeper inherits the lock, so it is free when the keeper is dead.
func (p place) take() (*os.File, error) {
	base := filepath.Dir(p.dir)
	if err := os.Mkdir(base, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
		return nil, err
	}
	if err := private(base); err != nil {
		return nil, err
	}
	if lock, err := p.lock(0); err == nil {
		// The keeper was killed together with the process that cleans up after it.
		err := os.RemoveAll(p.dir)
		lock.Close()
		if err != nil {
			return nil, err
		}
	} else if !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	if err := os.Mkdir(p.dir, 0o700); err != nil {
		return nil, err
	}
	return p.lock(0)
}

// lock waits until no keeper has the directory.
func (p place) lock(patience time.Duration) (*os.File, error) {
	d, err := os.Open(p.dir)
	if err != nil {
		return nil, err
	}
	for end := time.Now().Add(patience); ; time.Sleep(5 * time.Millisecond) { // flock knows no timeout
		err := unix.Flock(int(d.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			return d, nil
		}
		if !errors.Is(err, syscall.EWOULDBLOCK) || time.Now().After(end) {
			d.Close()
			if errors.Is(err, syscall.EWOULDBLOCK) {
				err = errTaken
			}
			return nil, err
		}
	}
}

// remove deletes what the lab has left.
func (p place) remove() error {
	err := os.RemoveAll(p.dir)
	_ = os.Remove(filepath.Dir(p.dir)) // refused while there are other labs
	return err
}
