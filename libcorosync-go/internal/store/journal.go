package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// A transaction of bbolt takes two disk flushes and several writes. Small commits therefore go to a journal, with one
// write each, and are moved into the database when it is full. Each frame begins in a block of its own, so a torn write
// cannot damage an earlier one. It is a checksum, a length, a sequence number, the recency, and a batch.
//
// Two things tell a lost frame from one that was never written: a later frame, and zeros in a block that had none.
const (
	journalSuffix = ".journal"
	journalSize   = 2 << 20
	blockSize     = 4096
	frameHeader   = 4 + 4 + 3*8
	// maxFrame is the size above which a commit goes to the database directly.
	maxFrame = maxBatch
)

type journal struct {
	file   *os.File
	buffer []byte // aligned for direct I/O
	offset int
	// salt ties the frames to one database, and sequence is the number of the last frame.
	salt     uint32
	sequence uint64
	filled   blockSet // the blocks that do not begin with zeros
	torn     []byte   // the invalid frame that read has found at the end
}

// blockSet has one bit for each block of a journal.
type blockSet [journalSize / blockSize / 64]uint64

func (s *blockSet) has(offset int) bool { return s[offset/blockSize/64]>>(offset/blockSize%64)&1 != 0 }

// update notes which of the blocks at an offset do not begin with zeros.
func (s *blockSet) update(offset int, data []byte) {
	for at := 0; at < len(data); at += blockSize {
		n := (offset + at) / blockSize
		if s[n/64] |= 1 << (n % 64); zeroed(data[at:]) {
			s[n/64] &^= 1 << (n % 64)
		}
	}
}

func zeroed(block []byte) bool { return [frameHeader]byte(block) == [frameHeader]byte{} }

// frame is a commit in the journal.
type frame struct {
	recency [2]uint64
	batch   []byte
}

func journalPath(database string) string { return strings.TrimSuffix(database, ".db") + journalSuffix }

func blocks(size int) int { return (size + blockSize - 1) &^ (blockSize - 1) }

func removeJournal(database string) error {
	err := os.Remove(journalPath(database))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return errors.Join(err, syncDir(filepath.Dir(database)))
}

// create writes the whole file, so that later writes change no metadata of the file system.
func (j *journal) create(database string) error {
	if err := removeJournal(database); err != nil { // an old one may be preserved under a second name
		return err
	}
	f, err := os.OpenFile(journalPath(database), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	filler := bytes.Repeat([]byte{0xff}, journalSize)
	j.filled.update(0, filler)
	_, err = f.Write(filler)
	return errors.Join(err, f.Sync(), f.Close(), syncDir(filepath.Dir(database)))
}

// open prepares for writing, with direct I/O if that is wanted and the file system has it.
func (j *journal) open(database string, direct bool) (err error) {
	const flags = os.O_WRONLY | unix.O_DSYNC
	if direct {
		j.file, err = os.OpenFile(journalPath(database), flags|unix.O_DIRECT, 0)
	}
	if !direct || errors.Is(err, unix.EINVAL) {
		j.file, err = os.OpenFile(journalPath(database), flags, 0)
	}
	if err == nil && j.buffer == nil {
		j.buffer, err = unix.Mmap(-1, 0, maxFrame, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	}
	return err
}

func (j *journal) close() {
	if j.file != nil {
		_ = j.file.Close() // each write was synchronous
	}
	if j.buffer != nil {
		_ = unix.Munmap(j.buffer)
	}
}

// fits leaves a block for the frame that seals the journal.
func (j *journal) fits(batch []byte) bool {
	size := blocks(frameHeader + len(batch))
	return j.file != nil && size <= maxFrame && j.offset+size < journalSize
}

// write returns when a frame is on disk.
func (j *journal) write(database string, f frame) error {
	b := binary.LittleEndian.AppendUint32(j.buffer[:4], uint32(len(f.batch)))
	for _, n := range []uint64{j.sequence + 1, f.recency[0], f.recency[1]} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	b = append(b, f.batch...)
	binary.LittleEndian.PutUint32(b, crc32.Update(j.salt, castagnoli, b[4:]))
	clear(b[len(b):blocks(len(b))])
	b = b[:blocks(len(b))]
	_, err := j.file.WriteAt(b, int64(j.offset))
	if errors.Is(err, unix.EINVAL) { // direct I/O needs larger blocks here
		if err = errors.Join(j.file.Close(), j.open(database, false)); err == nil {
			_, err = j.file.WriteAt(b, int64(j.offset))
		}
	}
	j.filled.update(j.offset, b)
	j.offset, j.sequence = j.offset+len(b), j.sequence+1
	return err
}

// read returns the frames that follow the sequence number, and advances to their end. With an error, they are those
// before the damage.
func (j *journal) read(database string) ([]frame, error) {
	f, err := openFile(journalPath(database), os.O_RDONLY)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: its journal is missing", errDamaged)
	} else if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return j.readFrom(f)
}

func (j *journal) readFrom(f io.ReaderAt) ([]frame, error) {
	data := make([]byte, journalSize+1)
	var damage error
	if n, err := f.ReadAt(data, 0); err != nil && !errors.Is(err, io.EOF) {
		damage = fmt.Errorf("%w: %w", errDamaged, err)
	} else if n != journalSize {
		damage = fmt.Errorf("%w: its journal does not have %d bytes", errDamaged, journalSize)
	}
	frames, err := j.parse(data[:journalSize])
	return frames, cmp.Or(damage, err)
}

// parse is read for whole blocks in memory.
func (j *journal) parse(data []byte) (frames []frame, _ error) {
	for at := 0; at < len(data); at += blockSize {
		b := data[at:]
		size, sequence := uint64(binary.LittleEndian.Uint32(b[4:]))+frameHeader, binary.LittleEndian.Uint64(b[8:])
		if sequence <= j.sequence || size > min(maxFrame, uint64(len(b))) ||
			binary.LittleEndian.Uint32(b) != crc32.Update(j.salt, castagnoli, b[4:size]) {
			continue
		}
		if at != j.offset || sequence != j.sequence+1 {
			return frames, fmt.Errorf("%w: frame %d of its journal is missing", errDamaged, j.sequence+1)
		}
		frames = append(frames, frame{[2]uint64{binary.LittleEndian.Uint64(b[16:]), binary.LittleEndian.Uint64(b[24:])}, b[frameHeader:size:size]})
		j.offset, j.sequence = at+blocks(int(size)), sequence
	}
	err := j.examineEnd(data[j.offset:])
	j.filled.update(0, data)
	return frames, err
}

// examineEnd looks at the place of the next frame. An interrupted write leaves the old header there, or the new one.
func (j *journal) examineEnd(rest []byte) error {
	switch {
	case len(rest) == 0:
	case zeroed(rest) && j.filled.has(j.offset):
		return fmt.Errorf("%w: its journal has zeros in place of frame %d", errDamaged, j.sequence+1)
	case binary.LittleEndian.Uint64(rest[8:]) == j.sequence+1:
		j.torn = rest[:min(frameHeader+uint64(binary.LittleEndian.Uint32(rest[4:])), maxFrame, uint64(len(rest)))]
	}
	return nil
}
