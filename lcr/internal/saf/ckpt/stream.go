package ckpt

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// frozen is a checkpoint at the time of a snapshot. It shares the data of the sections with the state, which copies
// them before it writes.
type frozen struct {
	head     []byte
	sections []frozenSection
}

type frozenSection struct {
	name             string
	data             []byte
	expires, updated int64
}

// snapshot encodes frozen checkpoints as it is read.
type snapshot struct {
	head, data  []byte
	buffer      pack.Writer
	sections    []frozenSection
	checkpoints []frozen
}

// Snapshot implements replica.Streamer.
func (s *State) Snapshot() (io.Reader, error) { return s.freeze(true), nil }

func (s *State) freeze(share bool) *snapshot {
	r := &snapshot{}
	r.buffer.Uint(uint64(s.last), uint64(s.due), uint64(len(s.ids)))
	r.head = r.buffer
	for _, id := range slices.Sorted(maps.Keys(s.ids)) {
		c := s.ids[id]
		f := frozen{head: c.head(), sections: make([]frozenSection, 0, len(c.Sections))}
		for name, x := range c.Sections {
			x.shared = x.shared || share
			f.sections = append(f.sections, frozenSection{name, x.Data, x.Expires, x.Updated})
		}
		r.checkpoints = append(r.checkpoints, f)
	}
	return r
}

// head encodes all of a checkpoint but its sections.
func (c *Checkpoint) head() (w pack.Writer) {
	w.Uint(uint64(c.ID), uint64(c.until), c.last)
	w.Bytes([]byte(c.Name))
	c.Attributes.append(&w)
	w.Bool(c.Active)
	w.Bool(c.unlinked)
	w.Uint(uint64(len(c.by)))
	for _, by := range slices.SortedFunc(maps.Keys(c.by), replica.Client.Compare) {
		w.Uint(uint64(by.Node), by.Number, uint64(c.by[by]))
	}
	w.Uint(uint64(len(c.Sections)))
	return w
}

func (r *snapshot) Read(p []byte) (n int, err error) {
	for n < len(p) {
		switch {
		case len(r.head) > 0:
			copied := copy(p[n:], r.head)
			r.head, n = r.head[copied:], n+copied
		case len(r.data) > 0:
			copied := copy(p[n:], r.data)
			r.data, n = r.data[copied:], n+copied
		case len(r.sections) > 0:
			x := r.sections[0]
			r.sections[0], r.sections = frozenSection{}, r.sections[1:]
			r.buffer = r.buffer[:0]
			r.buffer.Bytes([]byte(x.name))
			r.buffer.Uint(uint64(x.expires), uint64(x.updated), uint64(len(x.data)))
			r.head, r.data = r.buffer, x.data
		case len(r.checkpoints) > 0:
			r.head, r.sections = r.checkpoints[0].head, r.checkpoints[0].sections
			r.checkpoints[0], r.checkpoints = frozen{}, r.checkpoints[1:]
			slices.SortFunc(r.sections, func(a, b frozenSection) int { return cmp.Compare(a.name, b.name) })
		default:
			return n, io.EOF
		}
	}
	return n, nil
}

// own makes the data of a section writable. keep says whether their content is needed.
func (x *Section) own(keep bool) {
	if x.shared && keep {
		x.Data = slices.Clone(x.Data)
	} else if x.shared {
		x.Data = nil
	}
	x.shared = false
}

// Save implements replica.State.
func (s *State) Save() ([]byte, error) {
	b := bytes.NewBuffer(make([]byte, 0, s.bytes+bytes.MinRead))
	_, err := b.ReadFrom(s.freeze(false))
	return b.Bytes(), err
}

// Load implements replica.State.
func (s *State) Load(saved []byte) error { return s.Restore(bytes.NewReader(saved)) }

var errNotCanonical = errors.New("the snapshot has duplicate or unknown values")

// decoder reads a snapshot. It accepts only the bytes that Save would write. After an error it returns zeros.
type decoder struct {
	in  *bufio.Reader
	err error
}

func (d *decoder) require(condition bool) {
	if !condition && d.err == nil {
		d.err = errNotCanonical
	}
}

func (d *decoder) truncated() {
	d.err = cmp.Or(d.err, fmt.Errorf("the snapshot is truncated or has another layout: %w", pack.ErrMalformed))
}

func (d *decoder) number(most uint64) uint64 {
	b, _ := d.in.Peek(binary.MaxVarintLen64)
	v, n := binary.Uvarint(b)
	if n <= 0 {
		d.truncated()
		return 0
	}
	d.require(v <= most && (n == 1 || b[n-1] != 0))
	if _, _ = d.in.Discard(n); d.err != nil {
		return 0
	}
	return v
}

func (d *decoder) any() uint64 { return d.number(math.MaxUint64) }

func (d *decoder) bytes() []byte {
	b := make([]byte, d.number(MaxBytes))
	if _, err := io.ReadFull(d.in, b); err != nil {
		d.truncated()
	}
	return b
}

// Restore implements replica.Streamer.
func (s *State) Restore(r io.Reader) error {
	s.clear()
	d := &decoder{in: bufio.NewReader(r)}
	s.last, s.due = uint32(d.number(math.MaxUint32)), int64(d.any())
	var previous *Checkpoint
	for n := d.any(); n > 0 && d.err == nil; n-- {
		c := d.checkpoint()
		d.require(previous == nil || previous.ID < c.ID)
		if s.ids[c.ID], previous = c, c; !c.unlinked {
			s.names[c.Name] = c
		}
		s.bytes += c.cost()
	}
	if d.err != nil {
		return d.err
	}
	if n, _ := io.Copy(io.Discard, d.in); n > 0 {
		return fmt.Errorf("the snapshot has %d trailing bytes: %w", n, pack.ErrMalformed)
	}
	if err := s.invariants(); err != nil {
		return fmt.Errorf("the snapshot is inconsistent: %w", err)
	}
	return nil
}

func (d *decoder) checkpoint() *Checkpoint {
	c := &Checkpoint{ID: uint32(d.number(math.MaxUint32)), until: int64(d.any()), last: d.any(), Name: string(d.bytes())}
	c.Attributes = Attributes{
		Flags: Flags(d.any()), Size: d.any(), Retention: int64(d.any()), MaxSections: d.any(), MaxSectionSize: d.any(), MaxSectionID: d.any(),
	}
	c.Active, c.unlinked = d.number(1) != 0, d.number(1) != 0
	c.by, c.Sections = make(map[replica.Client]int), make(map[string]*Section)
	var lastClient replica.Client
	for n := d.any(); n > 0 && d.err == nil; n-- {
		by := replica.Client{Node: uint32(d.number(math.MaxUint32)), Number: d.any()}
		d.require(len(c.by) == 0 || lastClient.Compare(by) < 0)
		c.by[by], lastClient = int(d.number(math.MaxInt32)), by
		c.Opens += c.by[by]
	}
	lastName := ""
	for n := d.any(); n > 0 && d.err == nil; n-- {
		name := string(d.bytes())
		d.require(len(c.Sections) == 0 || lastName < name)
		c.Sections[name], lastName = &Section{Expires: int64(d.any()), Updated: int64(d.any()), Data: d.bytes()}, name
	}
	return c
}
