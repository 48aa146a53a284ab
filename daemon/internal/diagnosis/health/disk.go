package health

import (
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

const (
	// diskInterval is the time between two test writes, and hungAfter how long one may take.
	diskInterval = 30 * time.Second
	hungAfter    = 5 * time.Second
	// maxCheckGap keeps a pause of the daemon from counting against the disk.
	maxCheckGap = 2 * time.Second
)

// Disk is a place that the daemon writes to.
type Disk struct {
	Name string
	// Write starts a test write, and calls done on the event loop when that has ended.
	Write func(done func())
	// Busy, optional, reports a write of the daemon's own, which brings the test forward.
	Busy func() bool

	writing            bool
	waited             time.Duration
	checkedAt, writeAt clock.Instant
}

// hung starts the test write if it is due, and reports whether the last one is overdue.
func (d *Disk) hung(now clock.Instant) bool {
	switch {
	case d.writing:
		d.waited += min(now.Sub(d.checkedAt), maxCheckGap)
	case now >= d.writeAt || d.Busy != nil && d.Busy():
		d.writing, d.writeAt = true, now.Add(diskInterval)
		d.Write(func() { d.writing, d.waited = false, 0 })
	}
	d.checkedAt = now
	return d.waited >= hungAfter
}

func examineDisks(disks []Disk, now clock.Instant) []finding {
	var names []string
	for i := range disks {
		if disks[i].hung(now) {
			names = append(names, disks[i].Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []finding{{"hung-disk", "writes hang: " + strings.Join(names, " and "),
		"The node remains a member, but stores nothing there, and may be unable to restart or upgrade.",
		"Check the kernel log for storage errors, and whether a backup has left the file system frozen."}}
}
