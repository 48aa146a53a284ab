package store

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// FuzzJournal reads three blocks, of which the bits of sealed select those with a correct checksum. The accepted frames are
// consecutive, and the writer produces the same bytes for them.
func FuzzJournal(f *testing.F) {
	const salt, stored = 7, 40
	block := func(sequence uint64, size uint32, batch string) []byte {
		b := binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint32(nil, size), sequence)
		return append(append(b, "ring....session."...), batch...)
	}
	f.Add(block(41, 5, "\x01a\x02bc"), block(42, 0, ""), block(3, 2, "\x01d"), uint8(7))
	f.Add(block(41, 5002, "\x88\x27"), []byte("continued"), block(42, 2, "\x01d"), uint8(5))
	f.Add(block(41, 2, "\x01a"), block(42, 2, "\x01b"), block(43, 2, "\x01c"), uint8(5))
	sink, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = sink.Close() })
	f.Fuzz(func(t *testing.T, first, second, third []byte, sealed uint8) {
		data := make([]byte, 3*blockSize)
		for i, content := range slices.Backward([][]byte{first, second, third}) {
			b := data[i*blockSize:]
			copy(b[crc32.Size:blockSize], content)
			if end := frameHeader + int(binary.LittleEndian.Uint32(b[4:])); sealed>>i&1 != 0 && end <= len(b) {
				binary.LittleEndian.PutUint32(b, crc32.Update(salt, castagnoli, b[4:end]))
			}
		}
		in := journal{salt: salt, sequence: stored}
		frames, err := in.parse(data)
		if errors.Is(err, errDamaged) {
			return
		}
		out := journal{salt: salt, sequence: stored, file: sink, buffer: make([]byte, len(data))}
		for _, frame := range frames {
			rest := data[out.offset:]
			if check(t, out.write("", frame)); !bytes.HasPrefix(rest, out.buffer[:frameHeader+len(frame.batch)]) {
				t.Errorf("frame %d is written differently", out.sequence)
			}
			var h text
			if err := eachRecord(frame.batch, h.Replay); err != nil && !errors.Is(err, errDamaged) || h.Len() > len(frame.batch) {
				t.Errorf("%d bytes from a batch of %d: %v", h.Len(), len(frame.batch), err)
			}
		}
		if err != nil || in.offset != out.offset || in.sequence != out.sequence {
			t.Errorf("continues with frame %d at %d, want %d at %d: %v", in.sequence, in.offset, out.sequence, out.offset, err)
		}
	})
}

// sampleImage needs a branch page.
var sampleImage = strings.Repeat("image", 1200)

// writeDatabase stores sampleImage in six chunks, one batch and a head, all with correct checksums.
func writeDatabase(t *testing.T, path string, head, batch []byte) []byte {
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true, PageSize: blockSize})
	check(t, err)
	for i := range uint64(6) { // one bucket in each transaction makes the layout reproducible
		check(t, db.Update(func(tx *bolt.Tx) error { return put(tx, imageBucket(1), key(i), []byte(sampleImage[:1000])) }))
	}
	check(t, db.Update(func(tx *bolt.Tx) error { return put(tx, logBucket(1), key(0), slices.Clip(batch)) }))
	check(t, db.Update(func(tx *bolt.Tx) error { return put(tx, bucketMeta, keyHead, append([]byte{version}, head...)) }))
	check(t, db.Close())
	data, err := os.ReadFile(path)
	check(t, err)
	return data
}

const sampleHead = `{"recency":[4,2],"image":1,"chunks":6,"batches":[1],"salt":0,"frames":0}`

// wantKept requires that a refused file still has its content.
func (f *fixture) wantKept(path string, want []byte) {
	f.t.Helper()
	if len(f.warnings) > 0 {
		path += ".damaged"
	}
	if got, err := os.ReadFile(path); !bytes.Equal(got, want) {
		f.t.Errorf("%s has changed: %v", path, err)
	}
}

// FuzzHead opens values with correct checksums as a durable state and as a voting record. An accepted file takes the next
// write, and any other is kept.
func FuzzHead(f *testing.F) {
	votes, _ := json.Marshal(sample)
	f.Add(votes, []byte{})
	f.Add([]byte(sampleHead), []byte("\x03one\x03two"))
	f.Add([]byte(`{"batches":[]}`), []byte{})
	f.Fuzz(func(t *testing.T, head, batch []byte) {
		d := newFixture(t)
		path, recordPath := filepath.Join(d.path, slots[0]), filepath.Join(d.path, "record.db")
		data := writeDatabase(t, path, head, batch)
		check(t, os.WriteFile(recordPath, data, 0o600))
		if r, err := d.ReadRecord(); err != nil {
			d.wantKept(recordPath, data)
		} else {
			r.Durable = !r.Durable
			check(t, d.WriteRecord(r))
			d.wantRecord(r)
		}

		var h text
		l, err := d.OpenLog(&h)
		if err != nil || len(d.warnings) > 0 {
			if d.wantKept(path, data); err == nil {
				check(t, l.db.Close())
			}
			return
		}
		d.commit(l, "new")
		l, got := d.open()
		if check(t, l.db.Close()); got != h.String()+"new" {
			t.Errorf("recovered %d bytes, want %d; warnings %q", len(got), h.Len()+len("new"), d.warnings)
		}
	})
}

// FuzzPages overwrites a part of a page, where bbolt has no checksum. The history is recovered whole, or the file is kept and
// reported.
func FuzzPages(f *testing.F) {
	f.Add(uint8(0), uint16(0), []byte{})
	for page := range uint8(10) {
		f.Add(page, uint16(8+2*page), []byte{3})
	}
	var whole []byte
	f.Fuzz(func(t *testing.T, page uint8, offset uint16, patch []byte) {
		d := &fixture{t: t}
		d.Dir = &Dir{path: t.TempDir(), warn: func(format string, _ ...any) { d.warnings = append(d.warnings, format) }}
		path := filepath.Join(d.path, slots[0])
		if whole == nil {
			whole = writeDatabase(t, path, []byte(sampleHead), []byte("\x03one"))
		}
		data := bytes.Clone(whole)
		copy(data[(int(page)*blockSize+int(offset)%blockSize)%len(data):], patch)
		check(t, os.WriteFile(path, data, 0o600))
		s, err := d.openSlot(path)
		check(t, err)
		defer s.close()
		var h text
		if check(t, s.load(&h)); !slices.Contains([]string{"", sampleImage, sampleImage + "one"}, h.String()) {
			t.Errorf("recovered %d bytes that are no prefix", h.Len())
		}
		if len(d.warnings) > 0 {
			d.wantKept(path, data)
		} else if h.String() != sampleImage+"one" {
			t.Errorf("recovered %d bytes without a warning", h.Len())
		}
	})
}
