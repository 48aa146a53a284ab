package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/corosync-go/corosync/daemon/logsys"
)

// Dumps that clients ask for. Each is a file of 8 MB, so their number has a
// bound.
const (
	dumpsKept   = 8                // files of one daemon; the oldest goes
	dumpsBurst  = 5                // in dumpsPeriod
	dumpsPeriod = 10 * time.Second // in which no more are written
)

// dumps are the files that clients have asked for with
// runtime.blackbox.dump_flight_data.
type dumps struct {
	now    func() time.Time
	recent []time.Time // of the last dumpsBurst
	denied bool        // the last request wrote nothing
	busy   atomic.Bool // a file is being written
	files  []string    // oldest first; of who has set busy
}

// dump starts to write the recent messages to a file.
func (d *dumps) dump(dir string, sys *logsys.System) {
	now := d.now()
	d.recent = slices.DeleteFunc(d.recent, func(t time.Time) bool { return now.Sub(t) >= dumpsPeriod })
	denied := len(d.recent) >= dumpsBurst || !d.busy.CompareAndSwap(false, true)
	if denied {
		if !d.denied {
			sys.Logger("MAIN").Warningf("Skipping the blackbox dump: one is in progress, or the limit of %d dumps in %v is reached", dumpsBurst, dumpsPeriod)
		}
		d.denied = true
		return
	}
	d.denied = false
	d.recent = append(d.recent, now)
	go func() {
		defer d.busy.Store(false)
		// Two within a second have one name.
		if name := writeBlackbox(dir, sys, now); name != "" && !slices.Contains(d.files, name) {
			d.files = append(d.files, name)
		}
		if len(d.files) > dumpsKept {
			_ = os.Remove(d.files[0]) // or the operator has
			d.files = slices.Delete(d.files, 0, 1)
		}
	}()
}

// writeBlackbox writes the recent log messages to fdata-DATE-PID in the state
// directory and points the link fdata there, where corosync-blackbox looks. It
// returns the name of the file, or "" if there is none.
func writeBlackbox(dir string, sys *logsys.System, now time.Time) string {
	log := sys.Logger("MAIN")
	if !sys.HasBlackbox() {
		log.Errorf("Can't store blackbox file: No such file or directory (2)")
		return ""
	}
	name := filepath.Join(dir, fmt.Sprintf("fdata-%s-%d", now.Format("2006-01-02T15:04:05"), os.Getpid()))
	f, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o700)
	if err != nil {
		log.Errorf("Can't store blackbox file: %s", errnoText(err))
		return ""
	}
	if err := errors.Join(sys.WriteBlackbox(f), f.Close()); err != nil {
		log.Errorf("Can't store blackbox file: %s", errnoText(err))
		return name
	}
	link := filepath.Join(dir, "fdata")
	if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Errorf("Can't replace '%s': %s", link, errnoText(err))
		return name
	}
	if err := os.Symlink(name, link); err != nil {
		log.Errorf("Can't create symlink to '%s' for corosync blackbox file '%s'", name, link)
	}
	return name
}
