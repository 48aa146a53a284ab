package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// slots are the files of a durable state. There are two because two processes run during a replacement.
var slots = []string{"state-a.db", "state-b.db"}

// head describes a durable state: an image in chunks, and then batches of records.
type head struct {
	// Recency tells which of the two files is later.
	Recency [2]uint64 `json:"recency"`
	// Image is the generation of the image, and Chunks its length. Without chunks the state begins empty.
	Image  uint64 `json:"image"`
	Chunks uint64 `json:"chunks"`
	// Batches has the number of batches of each generation, from that of the image on.
	Batches []uint64 `json:"batches"`
	// Salt is that of the journal, or 0 without one. Frames is the number of the last frame that the batches include.
	Salt   uint32 `json:"salt"`
	Frames uint64 `json:"frames"`
}

func imageBucket(generation uint64) []byte { return fmt.Appendf(nil, "image-%d", generation) }
func logBucket(generation uint64) []byte   { return fmt.Appendf(nil, "log-%d", generation) }
func key(n uint64) []byte                  { return binary.BigEndian.AppendUint64(nil, n) }

// Target takes a recovered history.
type Target interface {
	Restore(image io.Reader) error
	Replay(record []byte) error
}

// OpenLog locks the latest file that no other process has, and loads it into target. Call [Log.Run] next.
func (d *Dir) OpenLog(target Target) (*Log, error) {
	var logs []*Log
	for _, name := range slots {
		l, err := d.openSlot(filepath.Join(d.path, name))
		if err != nil && !errors.Is(err, bolterrors.ErrTimeout) {
			for _, l := range logs {
				_ = l.db.Close()
			}
			return nil, fmt.Errorf("%s: %w", filepath.Join(d.path, name), err)
		}
		if err == nil {
			logs = append(logs, l)
		}
	}
	if len(logs) == 0 {
		return nil, fmt.Errorf("two other processes use the state in %s", d.path)
	}
	l := slices.MaxFunc(logs, func(a, b *Log) int { return slices.Compare(a.head.Recency[:], b.head.Recency[:]) })
	l.recency, l.shared = l.head.Recency, len(logs) < len(slots)
	err := l.db.View(func(tx *bolt.Tx) error { return l.read(tx, target) })
	for _, other := range logs {
		if other != l {
			if err == nil {
				err = os.Remove(other.path)
				_ = os.Remove(journalPath(other.path)) // it may have none, and is void without the database
			}
			_ = other.db.Close()
		}
	}
	if err != nil {
		_ = l.db.Close()
		return nil, fmt.Errorf("%s: %w", l.path, err)
	}
	return l, nil
}

// openSlot opens a file and verifies all of it, because a target cannot undo half a recovery.
func (d *Dir) openSlot(path string) (*Log, error) {
	db, err := openDatabase(path, time.Nanosecond)
	l := newLog(path, db)
	if err == nil {
		err = guard(func() error {
			return db.View(func(tx *bolt.Tx) error {
				if err := getHead(tx, &l.head); err != nil {
					return err
				}
				if len(l.head.Batches) == 0 {
					return fmt.Errorf("%w: its head lists no generation", errDamaged)
				}
				if err := l.readJournal(); err != nil {
					return err
				}
				return l.read(tx, verifier{})
			})
		})
		if err != nil {
			_ = db.Close()
		}
	}
	if errors.Is(err, errDamaged) {
		if err = d.discard(path, err, "the state is fetched from another node"); err == nil {
			return d.openSlot(path)
		}
	}
	return l, err
}

func (l *Log) readJournal() error {
	if l.head.Salt == 0 {
		return nil
	}
	l.journal.salt, l.journal.sequence = l.head.Salt, l.head.Frames
	frames, err := l.journal.read(l.path)
	for _, f := range frames {
		l.remember(f)
	}
	return err
}

type verifier struct{}

func (verifier) Restore(io.Reader) error { return nil }
func (verifier) Replay([]byte) error     { return nil }

// read gives the image and the records to target.
func (l *Log) read(tx *bolt.Tx, target Target) error {
	l.imageBytes, l.logBytes = 0, 0
	var image []io.Reader
	for i := range l.head.Chunks {
		chunk, err := get(tx, imageBucket(l.head.Image), key(i))
		if err != nil {
			return err
		}
		image, l.imageBytes = append(image, &mapped{chunk: chunk}), l.imageBytes+len(chunk)
		release(chunk)
	}
	if len(image) > 0 {
		if err := target.Restore(io.MultiReader(image...)); err != nil {
			return err
		}
	}
	for i, count := range l.head.Batches {
		for n := range count {
			batch, err := get(tx, logBucket(l.head.Image+uint64(i)), key(n))
			if err == nil {
				err = replay(batch, target)
			}
			if err != nil {
				return err
			}
			l.logBytes += len(batch)
			release(batch)
		}
	}
	for _, batch := range l.journaled {
		if err := replay(batch, target); err != nil {
			return err
		}
	}
	return nil
}

func replay(batch []byte, target Target) error {
	for len(batch) > 0 {
		size, n := binary.Uvarint(batch)
		if n <= 0 || size > uint64(len(batch)-n) {
			return fmt.Errorf("%w: a batch is malformed", errDamaged)
		}
		if err := target.Replay(bytes.Clone(batch[n:][:size])); err != nil {
			return err
		}
		batch = batch[n:][size:]
	}
	return nil
}
