package sim

import (
	"bytes"
	"cmp"
	"io"
	"slices"

	servicecore "github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// storage is a process's use of its directory. The process implements replica.Store, replica.Log and the blocking store on it.
type storage struct {
	dir                  *directory
	file                 *logFile // nil unless the state is durable
	partial              bool
	storeQueue, logQueue diskQueue
	calls, stored        uint64     // of the log
	recency              *[2]uint64 // of its last write
	appended             int        // records since the last image
	blocked              int        // blocking writes in progress
}

func (p *process) openStorage(config *servicecore.Config, dir *directory, d *drive) {
	p.dir, p.storeQueue, p.logQueue = dir, diskQueue{p: p, drive: d}, diskQueue{p: p, drive: d}
	if p.oldRelease {
		config.Blocking = p
	} else {
		config.Store = p
	}
	if p.state != nil && p.node.durable {
		p.openLog()
		config.Log = p
	}
	config.UnreadLog = p.ignoresLog()
}

func (p *process) ignoresLog() bool { return p.file == nil && p.dir.hasLog() }

// openLog takes the file that the other process does not use. Without one it takes the later file, and removes the other.
// In a damaged directory it preserves that one, as internal/store does.
func (p *process) openLog() {
	own, other := &p.dir.logs[0], &p.dir.logs[1]
	running := p.unit.current()
	p.partial = running != nil && running.file != nil
	if p.partial && running.file == own || !p.partial && slices.Compare(own.recency[:], other.recency[:]) < 0 {
		own, other = other, own
	}
	switch p.file = own; {
	case p.partial:
	case p.dir.record.Damaged && !p.oldRelease:
		p.s.ledger.saved = p.s.ledger.saved.union(other.writes())
	default:
		*other = logFile{}
	}
}

func (p *process) recoverLog() error {
	if p.file == nil {
		return nil
	}
	if p.file.image != nil {
		p.s.reach(p.node.host, "image restored")
		if err := p.machine.Restore(bytes.NewReader(p.file.image)); err != nil {
			return err
		}
	}
	for _, record := range p.file.records {
		if err := p.machine.Replay(bytes.Clone(record)); err != nil {
			return err
		}
	}
	p.log("recovered", "%v; the log has %v", p.state.events, p.file.writes())
	return nil
}

func (p *process) closeStorage() {
	p.storeQueue.crash()
	p.logQueue.crash()
}

// idle reports whether all changes are answered, and all writes flushed.
func (p *process) idle() bool {
	return len(p.pending)+len(p.storeQueue.writes)+len(p.logQueue.writes) == 0
}

func (p *process) Append(record []byte) {
	p.appended++
	p.writeLog(func() { p.file.records = append(p.file.records, record) })
}

func (p *process) Reset(image io.Reader) {
	p.s.reach(p.node.host, "log reset")
	p.writeLog(p.replaceLog(image))
}

// Size lets the catch-up window grow with the log.
func (p *process) Size() int {
	size := len(p.file.image)
	for _, record := range p.file.records {
		size += len(record)
	}
	return size
}

func (p *process) replaceLog(image io.Reader) (apply func()) {
	p.appended = 0
	return func() { p.file.image, p.file.records = must(io.ReadAll(image)), nil }
}

func (p *process) writeLog(apply func()) {
	p.calls++
	call := p.calls
	p.noteRecency()
	recency := new([2]uint64)
	p.recency = recency
	p.logQueue.add(func() {
		apply()
		p.noteRecency()
		p.file.recency = *recency
	}, func() {
		p.stored = call
		p.input(func() {
			if p.stored == call {
				p.core.Stored(call)
				p.compact()
			}
		})
	})
}

// noteRecency completes the last write of the log. The machine updates its recency only after the call.
func (p *process) noteRecency() {
	if p.recency != nil {
		p.recency[0], p.recency[1] = p.machine.Recency()
		p.recency = nil
	}
}

func (p *process) compact() {
	if limit := p.s.plan.Compact; limit > 0 && p.appended >= limit && p.machine.Compactable() {
		p.s.reach(p.node.host, "log compacted")
		p.logQueue.add(p.replaceLog(must(p.machine.Image())), func() {})
	}
}

func (p *process) store(apply func()) {
	p.storeQueue.add(apply, func() {
		record := p.dir.record
		p.input(func() { p.core.Completed(record) })
	})
}

func (p *process) Load() { p.store(func() {}) }

func (p *process) Save(r replica.Record) {
	p.store(func() {
		stored := p.dir.record
		if cmp.Or(cmp.Compare(r.Highest(), stored.Highest()), cmp.Compare(r.Last.Number, stored.Last.Number)) >= 0 {
			p.putRecord(r)
		}
	})
}

func (p *process) putRecord(r replica.Record) {
	if p.dir.record = r; p.state != nil {
		p.log("record", "%+v", r)
		p.s.ledger.lastSession = max(p.s.ledger.lastSession, r.Highest())
	}
}

func (p *process) SaveSnapshot(r io.Reader) { p.setAside(r, true) }
func (p *process) SaveChanges(r io.Reader)  { p.setAside(r, false) }

func (p *process) setAside(r io.Reader, snapshot bool) {
	data := must(io.ReadAll(r))
	p.store(func() { p.s.ledger.setAside(p, data, snapshot) })
}

// ReadRecord drops the fields that the old release does not know.
func (p *process) ReadRecord() (replica.Record, error) {
	known := func(s replica.Session) replica.Session {
		return replica.Session{Number: s.Number, ID: s.ID, Ring: s.Ring, Voters: s.Voters}
	}
	stored := p.dir.record
	r := replica.Record{Last: known(stored.Last), Holders: stored.Holders, Durable: stored.Durable}
	for _, attempt := range stored.Attempts {
		r.Attempts = append(r.Attempts, known(attempt))
	}
	return r, nil
}

func (p *process) WriteRecord(r replica.Record) error {
	p.putRecord(r)
	p.block()
	return nil
}

func (p *process) SetAside(snapshot io.Reader) error {
	p.s.ledger.setAside(p, must(io.ReadAll(snapshot)), true)
	p.block()
	return nil
}

// block stalls the process for one flush. What it sends in the rest of this turn leaves after that.
func (p *process) block() {
	p.blocked++
	p.loop.Pause()
	p.storeQueue.add(func() {}, func() {
		p.blocked--
		if p.flush(); !p.paused {
			p.resume()
		}
	})
}
