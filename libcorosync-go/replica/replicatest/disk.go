package replicatest

import (
	"bytes"
	"io"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// disk is what a node keeps across a crash. It implements replica.Env, replica.Store and replica.Log.
type disk struct {
	n       *Node
	durable bool
	record  replica.Record
	image   []byte
	records [][]byte

	// pending are the writes that a crash would lose, and written counts the others of this process.
	pending []func()
	written uint64
	// calls are those of replica.Store, which a blocking process does not use.
	calls    []func()
	blocking bool
}

func (d *disk) Load() { d.calls = append(d.calls, func() {}) }

func (d *disk) Save(r replica.Record) { d.calls = append(d.calls, func() { d.record = r }) }

func (d *disk) SaveSnapshot(r io.Reader) {
	_ = d.SetAside(r) // it never fails
	d.Load()
}

// SaveChanges reports them only with TwoNode. Otherwise these disks lose nothing, so they were never acknowledged.
func (d *disk) SaveChanges(r io.Reader) {
	if d.n.c.TwoNode {
		_ = d.SetAside(r)
	}
	d.Load()
}

// complete ends the oldest call of replica.Store. It reports whether there was one.
func (d *disk) complete() bool {
	if len(d.calls) == 0 {
		return false
	}
	d.calls[0]()
	d.calls = d.calls[1:]
	d.n.Machine.Completed(d.record)
	return true
}

func (d *disk) ReadRecord() (replica.Record, error) { return d.record, nil }

func (d *disk) WriteRecord(r replica.Record) error {
	d.record = r
	return nil
}

func (d *disk) SetAside(snapshot io.Reader) error {
	c := d.n.c
	c.Say("%v has diverged", d.n.self)
	if c.Diverged != nil {
		c.Diverged(d.n, d.read(snapshot))
	}
	return nil
}

func (d *disk) Now() time.Time { return time.Unix(int64(d.n.c.steps), 0) }

func (d *disk) Established(o replica.Outcome) { d.n.c.Say("%v is in a primary: %+v", d.n.self, o) }

func (d *disk) Append(record []byte) {
	d.pending = append(d.pending, func() { d.records = append(d.records, record) })
}

func (d *disk) Reset(image io.Reader) {
	d.pending = append(d.pending, func() { d.image, d.records = d.read(image), nil })
}

func (d *disk) read(r io.Reader) []byte {
	b, err := io.ReadAll(r)
	if err != nil {
		d.n.c.Failf("%v: %v", d.n.self, err)
	}
	return b
}

// flush completes the first count writes. It reports whether there were any.
func (d *disk) flush(count int) bool {
	for _, write := range d.pending[:count] {
		write()
	}
	d.pending, d.written = d.pending[count:], d.written+uint64(count)
	d.n.Machine.Stored(d.written)
	return count > 0
}

// compact replaces the log by an image, as a host does when the log has grown.
func (d *disk) compact() {
	d.flush(len(d.pending))
	if len(d.pending) > 0 || !d.n.Machine.Compactable() {
		return
	}
	image, err := d.n.Machine.Image()
	if err != nil {
		d.n.c.Failf("%v: %v", d.n.self, err)
	}
	d.image, d.records = d.read(image), nil
}

// recover loads the disk into a new machine.
func (d *disk) recover(m *replica.Machine) (err error) {
	if d.image != nil {
		err = m.Restore(bytes.NewReader(d.image))
	}
	for _, record := range d.records {
		if err == nil {
			err = m.Replay(slices.Clone(record))
		}
	}
	m.Recovered()
	return err
}

// newMachine returns the machine of a process that starts.
func (c *Cluster) newMachine(n *Node) *replica.Machine {
	n.disk.n, n.disk.pending, n.disk.written, n.disk.durable = n, nil, 0, false
	n.disk.calls, n.disk.blocking = nil, c.Protocol2 != nil && c.Protocol2(n)
	if c.Protocol1 != nil && c.Protocol1(n) {
		return replica.New(n.self, n.State, host{n})
	}
	options := replica.Options{Env: &n.disk, Ephemeral: c.Ephemeral}
	if n.disk.durable = c.Durable && (c.Volatile == nil || !c.Volatile(n)); n.disk.durable {
		options.Log = &n.disk
	}
	if !n.disk.blocking {
		options.Store = &n.disk
		options.Limits = replica.Limits{CatchUp: 1 << (10 + c.R.Intn(14)), Unstored: 1 << (10 + c.R.Intn(14))}
	}
	m := replica.NewWith(n.self, n.State, host{n}, options)
	m.Opened(n.disk.record, false)
	if n.disk.durable {
		if err := n.disk.recover(m); err != nil {
			c.Failf("%v: %v", n.self, err)
		}
	}
	return m
}

// write lets the disk of a node make some progress.
func (c *Cluster) write(n *Node) {
	if n.Machine != nil {
		n.disk.complete()
	}
	switch {
	case n.Machine == nil || !n.disk.durable:
	case c.R.Intn(50) == 0:
		n.disk.compact()
	default:
		n.disk.flush(len(n.disk.pending) - c.R.Intn(len(n.disk.pending)/2+1))
	}
}

// flush completes all writes of a part. It reports whether there were any.
func (c *Cluster) flush(p []*Node) (some bool) {
	for _, n := range p {
		some = n.Machine != nil && (n.disk.complete() || n.disk.flush(len(n.disk.pending))) || some
	}
	return some
}

// Damage crashes a node and destroys its copy of a durable state. Its voting record stays.
func (c *Cluster) Damage(n *Node) {
	c.Say("the log of %v is damaged", n.self)
	n.disk.image, n.disk.records = nil, nil
	c.crash(n)
	c.view(c.part(n))
}
