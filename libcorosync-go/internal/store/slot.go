package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	bolt "go.etcd.io/bbolt"
)

// head describes a durable state: an image in chunks, and then batches of records.
type head struct {
	// Recency tells which of the two files is later.
	Recency [2]uint64 `json:"recency"`
	// Image is the generation of the image, and Chunks its length. Without chunks the state begins empty.
	Image  uint64 `json:"image"`
	Chunks uint64 `json:"chunks"`
	// Batches has the number of batches of each generation, from that of the image on.
	Batches []uint64 `json:"batches"`
	// Salt is that of the journal, or 0 without one. The frames after number Frames follow the batches.
	Salt   uint32 `json:"salt"`
	Frames uint64 `json:"frames"`
	// Filled has the blocks of the journal that did not begin with zeros when the head was written.
	Filled blockSet `json:"filled,omitzero"`
	// Salvaged says that the file is an unchanged copy of what is readable in a preserved one.
	Salvaged bool `json:"salvaged,omitzero"`
}

func emptyHead() head { return head{Batches: []uint64{0}} }

func (h *head) empty() bool { return h.Chunks == 0 && len(h.Batches) == 1 && h.Batches[0] == 0 }

// addBatch appends a batch to the last generation.
func (h *head) addBatch(tx *bolt.Tx, batch []byte) error {
	last := len(h.Batches) - 1
	h.Batches[last]++
	return put(tx, logBucket(h.Image+uint64(last)), key(h.Batches[last]-1), batch)
}

func imageBucket(generation uint64) []byte { return fmt.Appendf(nil, "image-%d", generation) }
func logBucket(generation uint64) []byte   { return fmt.Appendf(nil, "log-%d", generation) }
func key(n uint64) []byte                  { return binary.BigEndian.AppendUint64(nil, n) }

// slot is a locked database and its journal, as they were found. head and frames describe the verified prefix.
type slot struct {
	path     string
	file     *os.File // nil if the database is missing
	contents *contents
	head     head
	journal  journal
	frames   []frame

	imageBytes, logBytes int
}

func newSlot(path string, file *os.File) *slot {
	return &slot{path: path, file: file, head: emptyHead()}
}

func (s *slot) close() { _ = s.file.Close() } // bbolt may have closed it

// verify reads all of the slot, because a target cannot undo half a recovery.
func (s *slot) verify(c *contents) error {
	s.contents = c
	if err := s.verifyImage(); err != nil {
		s.head = emptyHead()
		return err
	}
	err := s.verifyBatches()
	if err == nil && s.head.Salt != 0 && !c.maybeStale { // the frames may follow a lost transaction
		err = s.verifyJournal()
	}
	return cmp.Or(c.damage, err)
}

func (s *slot) verifyImage() error {
	if err := s.contents.getHead(&s.head); err != nil {
		return err
	}
	if len(s.head.Batches) == 0 {
		return fmt.Errorf("%w: its head lists no generation", errDamaged)
	}
	size, err := io.Copy(io.Discard, &imageReader{slot: s})
	s.imageBytes = int(size)
	return err
}

func (s *slot) verifyBatches() error {
	for i, count := range s.head.Batches {
		for n := range count {
			batch, err := s.batch(i, n)
			if err = cmp.Or(err, verifyBatch(batch)); err != nil {
				s.head.Batches = append(s.head.Batches[:i], n)
				return err
			}
			s.logBytes += len(batch)
		}
	}
	return nil
}

func (s *slot) verifyJournal() error {
	s.journal = journal{salt: s.head.Salt, sequence: s.head.Frames, filled: s.head.Filled}
	frames, err := s.journal.read(s.path)
	for _, f := range frames {
		if err := verifyBatch(f.batch); err != nil {
			return err
		}
		s.frames, s.head.Recency = append(s.frames, f), f.recency
	}
	return err
}

func (s *slot) chunk(n uint64) ([]byte, error) {
	return s.contents.get(imageBucket(s.head.Image), key(n))
}

// batch counts generations from that of the image.
func (s *slot) batch(generation int, n uint64) ([]byte, error) {
	return s.contents.get(logBucket(s.head.Image+uint64(generation)), key(n))
}

// eachBatch visits the batches of the database, and then those of the journal.
func (s *slot) eachBatch(visit func(batch []byte) error) error {
	for i, count := range s.head.Batches {
		for n := range count {
			batch, err := s.batch(i, n)
			if err == nil {
				err = visit(batch)
			}
			if err != nil {
				return err
			}
		}
	}
	for _, f := range s.frames {
		if err := visit(f.batch); err != nil {
			return err
		}
	}
	return nil
}

// load gives the image and the records to target.
func (s *slot) load(target Target) error {
	if s.head.Chunks > 0 {
		if err := target.Restore(&imageReader{slot: s}); err != nil {
			return err
		}
	}
	return s.eachBatch(func(batch []byte) error {
		return eachRecord(batch, func(record []byte) error { return target.Replay(bytes.Clone(record)) })
	})
}

// copyTo writes the verified prefix to an empty database. One transaction for each value bounds the memory.
func (s *slot) copyTo(db *bolt.DB) error {
	db.NoSync = true
	h := head{Image: s.head.Image, Chunks: s.head.Chunks, Batches: []uint64{0}, Salvaged: true}
	for n := range h.Chunks {
		chunk, err := s.chunk(n)
		if err == nil {
			err = db.Update(func(tx *bolt.Tx) error { return put(tx, imageBucket(h.Image), key(n), chunk) })
		}
		if err != nil {
			return err
		}
	}
	err := s.eachBatch(func(batch []byte) error {
		return db.Update(func(tx *bolt.Tx) error { return h.addBatch(tx, batch) })
	})
	if !h.empty() {
		h.Recency = s.head.Recency
	}
	return errors.Join(err, writeHead(db, h), db.Sync())
}

type imageReader struct {
	slot *slot
	next uint64
	rest []byte
}

func (r *imageReader) Read(p []byte) (n int, err error) {
	for ; len(r.rest) == 0; r.next++ {
		if r.next == r.slot.head.Chunks {
			return 0, io.EOF
		}
		if r.rest, err = r.slot.chunk(r.next); err != nil {
			return 0, err
		}
	}
	n = copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

func verifyBatch(batch []byte) error { return eachRecord(batch, func([]byte) error { return nil }) }

func eachRecord(batch []byte, visit func(record []byte) error) error {
	for len(batch) > 0 {
		size, n := binary.Uvarint(batch)
		if n <= 0 || size > uint64(len(batch)-n) {
			return fmt.Errorf("%w: a batch is malformed", errDamaged)
		}
		if err := visit(batch[n:][:size]); err != nil {
			return err
		}
		batch = batch[n:][size:]
	}
	return nil
}
