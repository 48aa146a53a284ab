package kvstore

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/tidwall/btree/v2"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// A snapshot is the magic text and then frames, each with its length as a varint:
//
//	header    revision, and the numbers of watches, keys and changes
//	watch     client, selector, horizon
//	key       entry, owner
//	change    entry, owner; the entry has only its key if it is still current
const (
	magic    = "corosync_kv 1\n"
	maxFrame = MaxKey + MaxValue + entryOverhead
)

// Save returns a snapshot.
func (s *Store) Save() ([]byte, error) { return io.ReadAll(s.newEncoder()) }

// Load replaces the state with a snapshot.
func (s *Store) Load(saved []byte) error { return s.Restore(bytes.NewReader(saved)) }

// Snapshot returns the present state as a stream. The trees are copied on write, so it takes no time.
func (s *Store) Snapshot() (io.Reader, error) { return s.newEncoder(), nil }

type encoder struct {
	keys                *btree.Map[string, *record]
	history             *btree.Map[uint64, *record]
	nextKey, nextChange int // positions in them
	frame               pack.Writer
	out                 bytes.Buffer
}

func (s *Store) newEncoder() *encoder {
	e := &encoder{keys: s.keys.Clone(), history: s.history.Clone()}
	e.out.WriteString(magic)
	e.frame.Uint(s.revision, uint64(len(s.watches.byClient)), uint64(s.keys.Len()), uint64(s.history.Len()))
	e.endFrame()
	for _, c := range slices.SortedFunc(maps.Keys(s.watches.byClient), replica.Client.Compare) {
		w := s.watches.byClient[c]
		e.frame.Uint(uint64(c.Node), c.Number)
		e.frame.Bytes([]byte(w.Key))
		e.frame.Bool(w.Prefix)
		e.frame.Uint(w.horizon)
		e.endFrame()
	}
	return e
}

func (e *encoder) Read(p []byte) (int, error) {
	for ; e.out.Len() < len(p) && e.nextKey < e.keys.Len(); e.nextKey++ {
		_, rec := e.keys.GetAt(e.nextKey)
		e.writeRecord(rec)
	}
	for ; e.out.Len() < len(p) && e.nextChange < e.history.Len(); e.nextChange++ {
		_, rec := e.history.GetAt(e.nextChange)
		if e.keys.Get(rec.Key) == rec {
			rec = &record{Entry: Entry{Key: rec.Key}}
		}
		e.writeRecord(rec)
	}
	return e.out.Read(p)
}

func (e *encoder) writeRecord(rec *record) {
	rec.write(&e.frame)
	e.frame.Uint(uint64(rec.node), rec.client)
	e.endFrame()
}

func (e *encoder) endFrame() {
	e.out.Write(binary.AppendUvarint(e.out.AvailableBuffer(), uint64(len(e.frame))))
	e.out.Write(e.frame)
	e.frame = e.frame[:0]
}

// Restore replaces the state with a stream. It changes nothing if that is invalid.
func (s *Store) Restore(r io.Reader) error {
	d := decoder{Store: New(s.notify), in: bufio.NewReader(r)}
	if head, _ := d.in.Peek(len(magic)); string(head) != magic {
		return errors.New("this is not a snapshot of the key-value service")
	}
	_, d.err = d.in.Discard(len(magic))
	var watches, keys, changes uint64
	d.frames(1, "header", func(in *pack.Reader) bool {
		d.revision, watches, keys, changes = in.Uint(), in.Uint(), in.Uint(), in.Uint()
		return changes <= d.revision
	})
	d.frames(watches, "watch", d.readWatch)
	d.frames(keys, "key", d.readKey)
	d.frames(changes, "change", func(in *pack.Reader) bool { return d.readChange(in, d.revision-changes+uint64(d.history.Len())+1) })
	if _, err := d.in.ReadByte(); d.err != nil || !errors.Is(err, io.EOF) {
		return fmt.Errorf("reading a snapshot of the key-value service: %w", cmp.Or(d.err, err, errors.New("trailing data")))
	}
	s.become(d.Store)
	return nil
}

type decoder struct {
	*Store
	in      *bufio.Reader
	frame   []byte
	lastKey string
	err     error
}

func (d *decoder) frames(count uint64, what string, read func(*pack.Reader) (valid bool)) {
	for i := uint64(0); i < count && d.err == nil; i++ {
		err := d.readFrame()
		if in := pack.Read(d.frame); err == nil && (!read(in) || in.Err() != nil) {
			err = pack.ErrMalformed
		}
		if err != nil {
			d.err = fmt.Errorf("%s %d: %w", what, i+1, err)
		}
	}
}

func (d *decoder) readFrame() error {
	size, err := binary.ReadUvarint(d.in)
	if err != nil || size > maxFrame {
		return cmp.Or(err, pack.ErrMalformed)
	}
	d.frame = slices.Grow(d.frame[:0], int(size))[:size]
	_, err = io.ReadFull(d.in, d.frame)
	return err
}

func readClient(in *pack.Reader) replica.Client {
	return replica.Client{Node: uint32(in.Uint()), Number: in.Uint()}
}

func readRecord(in *pack.Reader) *record {
	entry, owner := readEntry(in), readClient(in)
	rec := &record{Entry: entry, node: owner.Node, client: owner.Number}
	rec.Value = bytes.Clone(rec.Value)
	return rec
}

func (d *decoder) readWatch(in *pack.Reader) bool {
	client, sel, horizon := readClient(in), Selector{string(in.Bytes()), in.Bool()}, in.Uint()
	d.watches.add(client, sel, horizon)
	return horizon <= d.revision
}

func (d *decoder) readKey(in *pack.Reader) bool {
	rec, previous := readRecord(in), d.lastKey
	d.insert(rec)
	d.lastKey = rec.Key
	return rec.Key > previous && !rec.Deleted && rec.Revision > 0 && rec.Revision <= d.revision
}

func (d *decoder) readChange(in *pack.Reader, revision uint64) bool {
	rec := readRecord(in)
	if current, exists := d.keys.Lookup(rec.Key); exists && rec.Revision == 0 {
		rec = current
	} else {
		rec.obsolete = true
	}
	d.remember(revision, rec)
	return rec.Revision == revision
}
