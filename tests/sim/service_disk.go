package sim

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// drive is the condition of a node's disk.
type drive struct {
	delay         time.Duration // added to each flush
	hung, failing bool
}

// directory is what a service has flushed on one node. The model has records; internal/store tests the bytes of the files.
type directory struct {
	record replica.Record
	logs   [2]logFile // the second is for the other process of a live replacement
}

type logFile struct {
	image   []byte
	records [][]byte
	recency [2]uint64
	// receiver is for the checks: the log lacked the history when its last session began.
	receiver bool
}

func (d *directory) clone() *directory {
	c := *d
	for i := range c.logs {
		c.logs[i].records = slices.Clone(c.logs[i].records)
	}
	return &c
}

func (d *directory) blank() bool {
	return d.record.Highest() == 0 && !d.record.Damaged && !d.hasLog()
}

func (d *directory) hasLog() bool { return !d.logs[0].empty() || !d.logs[1].empty() }

func (f *logFile) empty() bool { return f.image == nil && len(f.records) == 0 }

func (f *logFile) writes() writeSet { return writesIn(f.image).union(writesIn(f.records...)) }

// truncate keeps a fraction of the records.
func (d *directory) truncate(keep float64) {
	for i := range d.logs {
		f := &d.logs[i]
		f.records = f.records[:int(keep*float64(len(f.records)))]
	}
}

// diskQueue performs the writes of a process in their order. All that wait when a flush begins share it.
type diskQueue struct {
	p        *process
	drive    *drive
	writes   []diskWrite
	flushing int // so many of them
}

// diskWrite has the effect on the disk, and what the process does then.
type diskWrite struct{ apply, done func() }

func (q *diskQueue) add(apply, done func()) {
	if q.writes = append(q.writes, diskWrite{apply, done}); len(q.writes) == 1 {
		q.p.s.world.Do(0, q.begin)
	}
}

func (q *diskQueue) begin() {
	s := q.p.s
	q.flushing = len(q.writes)
	began := s.world.Now()
	s.world.Do(s.exp(s.plan.Flush), func() {
		if q.wait(began) {
			s.every(superviseInterval, func() bool { return q.wait(began) })
		}
	})
}

// wait reports whether the flush continues, and completes it otherwise.
func (q *diskQueue) wait(began clock.Instant) bool {
	switch {
	case !q.p.loop.Alive():
	case q.drive.hung || q.p.s.since(began) < q.drive.delay:
		return true
	case q.drive.failing && q.p.s.plan.State != stateLeases: // a service with leases continues without its record
		q.p.exit(errDisk.Error())
	default:
		flushed := q.writes[:q.flushing]
		if q.writes, q.flushing = q.writes[q.flushing:], 0; len(q.writes) > 0 {
			q.begin()
		}
		for _, w := range flushed {
			if !q.drive.failing {
				w.apply()
			}
			w.done()
		}
	}
	return false
}

// crash loses all but a prefix of the flush that is in progress.
func (q *diskQueue) crash() {
	kept := 0
	if !q.drive.hung {
		kept = q.p.s.rnd.IntN(q.flushing + 1)
	}
	for _, w := range q.writes[:kept] {
		w.apply()
	}
	if kept < len(q.writes) {
		q.p.s.reach(q.p.node.host, "unflushed writes lost")
	}
}
