package statefile

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
	"github.com/corosync-go/corosync/daemon/logsys"
)

const (
	// spacing is the least time between two writes, and retry the time after a failed one.
	spacing = 100 * time.Millisecond
	retry   = 10 * time.Second
	// closeWait bounds how long a hung disk delays the daemon's exit.
	closeWait = 2 * time.Second
	maxSize   = 16 << 20
)

// Env is what a [File] needs of the daemon.
type Env struct {
	Turns clock.Scheduler
	// Offload runs work off the event loop, and afterwards the second function on it.
	Offload func(work, then func())
	Log     logsys.Logger
}

// File is used on the event loop only.
type File struct {
	env     Env
	path    string
	content func() [][]byte

	dirty, writing bool
	pause          clock.Timer
	err            error // of the last write

	mu      sync.Mutex // orders the last write with one in flight
	retired bool
}

// New returns a file whose lines content provides. They must not change afterwards.
func New(env Env, path string, content func() [][]byte) *File {
	return &File{env: env, path: path, content: content}
}

// Read returns the lines of a file, and none if it is missing. It blocks.
func Read(path string) ([][]byte, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	text, err := io.ReadAll(io.LimitReader(f, maxSize))
	return bytes.FieldsFunc(text, func(r rune) bool { return r == '\n' }), err
}

// Changed schedules a write.
func (f *File) Changed() {
	if f.dirty = true; f.writing || f.pause != nil {
		return
	}
	// The rest of this iteration may change more.
	f.pause = f.env.Turns.After(0, f.write)
}

// Settled reports whether no write is due or in flight. A file that cannot be written does not hold anything up.
func (f *File) Settled() bool { return !f.writing && (!f.dirty || f.err != nil) }

func (f *File) write() {
	if f.pause = nil; !f.dirty {
		return
	}
	lines := f.content()
	f.dirty, f.writing = false, true
	var err error
	f.env.Offload(func() { err = f.store(lines, false) }, func() {
		wait := spacing
		if err != nil {
			if wait, f.dirty = retry, true; f.err == nil {
				f.env.Log.Warningf("Cannot write %s, so its latest entries will not survive a restart: %v", f.path, err)
			}
		}
		f.writing, f.err = false, err
		f.pause = f.env.Turns.After(wait, f.write)
	})
}

// Close writes the content once more. It is called after the loop has ended.
func (f *File) Close() {
	lines, done := f.content(), make(chan struct{})
	go func() {
		defer close(done)
		_ = f.store(lines, true) // the next start reports that the record is missing
	}()
	select {
	case <-done:
	case <-time.After(closeWait):
	}
}

func (f *File) store(lines [][]byte, last bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.retired {
		return nil
	}
	f.retired = last
	out, err := os.OpenFile(f.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return err
	}
	_, err = out.Write(append(bytes.Join(lines, []byte("\n")), '\n'))
	return diskfile.Commit(out, err, f.path)
}
