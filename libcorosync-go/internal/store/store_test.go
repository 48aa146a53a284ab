package store

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

var record = flag.Bool("record", false, "write the files in testdata/v1 that do not exist yet")

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// text is a history: the image, followed by the records.
type text struct{ bytes.Buffer }

func (h *text) Restore(image io.Reader) error {
	_, err := h.ReadFrom(image)
	return err
}

func (h *text) Replay(record []byte) error {
	_, err := h.Write(record)
	return err
}

type fixture struct {
	*Dir
	t        *testing.T
	warnings []string
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t}
	var err error
	f.Dir, err = Open(filepath.Join(t.TempDir(), "services", "kv.1"), func(format string, args ...any) {
		f.warnings = append(f.warnings, fmt.Sprintf(format, args...))
	})
	check(t, err)
	return f
}

func (f *fixture) open() (*Log, string) {
	f.t.Helper()
	var h text
	l, err := f.OpenLog(&h)
	check(f.t, err)
	return l, h.String()
}

// step makes one round of commits.
func (f *fixture) step(l *Log) {
	f.t.Helper()
	check(f.t, l.step(func(calls uint64) {
		if calls != l.calls {
			f.t.Errorf("%d of %d calls are stored", calls, l.calls)
		}
	}))
}

// run lets a log make so many rounds of commits, or with 0 all of them, and then crash.
func (f *fixture) run(l *Log, rounds int) {
	f.t.Helper()
	for f.step(l); rounds != 1 && l.pending != nil; rounds-- {
		f.step(l)
	}
	l.close()
}

// A crash after any commit leaves all stored records, whether or not an image was being written.
func TestCrashes(t *testing.T) {
	f, r, want := newFixture(t), rand.New(rand.NewSource(1)), ""
	for i := range 30 {
		l, got := f.open()
		if got != want {
			t.Fatalf("step %d: recovered %d bytes, want %d", i, len(got), len(want))
		}
		for range 1 + r.Intn(4) {
			switch x := r.Intn(8); x {
			case 0:
				want = strings.Repeat(fmt.Sprint(i%10), r.Intn(2*chunksPerCommit*chunkSize))
				l.Reset(strings.NewReader(want))
			case 1, 2:
				l.Compact(strings.NewReader(want))
			default:
				record := fmt.Sprintf("<%d %*d>", i, r.Intn(maxBatch), x)
				l.Append([]byte(record))
				want += record
			}
		}
		f.run(l, r.Intn(2))
	}
	if len(f.warnings) > 0 {
		t.Error(f.warnings)
	}
}

// The records that have piled up during a hang never reach the disk, and what replaces them is stored before it counts.
func TestImageReplacesBacklog(t *testing.T) {
	for name, replace := range map[string]func(*Log, io.Reader){"reset": (*Log).Reset, "compact": (*Log).Compact} {
		f := newFixture(t)
		l, _ := f.open()
		image := strings.Repeat("i", 2*chunksPerCommit*chunkSize)
		l.Compact(strings.NewReader(image))
		f.step(l) // the disk hangs within this image
		for range minCompaction/maxBatch + 1 {
			l.Append(make([]byte, maxBatch))
		}
		if !l.NeedsCompaction() {
			t.Fatal("the backlog is not compacted")
		}
		replace(l, strings.NewReader(image+" new"))
		l.Append([]byte(" record"))
		f.run(l, 1)
		info, err := os.Stat(l.path)
		check(t, err)
		l, got := f.open()
		if l.close(); got != image+" new record" || info.Size() >= minCompaction {
			t.Errorf("%s: recovered %d bytes from a file of %d", name, len(got), info.Size())
		}
	}
}

func TestBacklogWithoutCommitInProgress(t *testing.T) {
	f := newFixture(t)
	l, _ := f.open()
	l.Append(make([]byte, minCompaction+1))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var stored []uint64
	check(t, l.Run(ctx, func(calls uint64) {
		if stored = append(stored, calls); l.NeedsCompaction() {
			l.Compact(strings.NewReader("image"))
		}
	}))
	l, got := f.open()
	if l.close(); got != "image" || !reflect.DeepEqual(stored, []uint64{0, 1}) {
		t.Errorf("recovered %d bytes after the calls %v", len(got), stored)
	}
}

// commit stores records one at a time. Then the log crashes.
func (f *fixture) commit(l *Log, records ...string) {
	f.t.Helper()
	f.append(l, records...)
	l.close()
}

func (f *fixture) append(l *Log, records ...string) {
	f.t.Helper()
	f.step(l)
	for _, record := range records {
		l.Append([]byte(record))
		f.step(l)
	}
}

func TestJournal(t *testing.T) {
	for _, direct := range []bool{true, false} {
		f := newFixture(t)
		l, _ := f.open()
		if check(t, l.prepareJournal()); !direct {
			check(t, errors.Join(l.journal.file.Close(), l.journal.open(l.path, false)))
		}
		check(t, l.commit(nil, [2]uint64{1}))
		var records []string
		for i := range 50 { // more than it holds
			records = append(records, fmt.Sprintf("%60000d", i))
		}
		f.commit(l, records...)
		l, got := f.open()
		if check(t, l.db.Close()); got != strings.Join(records, "") || len(l.journaled) == 0 || len(f.warnings) > 0 {
			t.Errorf("direct %v: recovered %d bytes, %d batches from the journal, %q", direct, len(got), len(l.journaled), f.warnings)
		}
	}
}

func TestOversizedJournalIsKept(t *testing.T) {
	const size = 16 << 30
	f := newFixture(t)
	l, _ := f.open()
	f.commit(l, "a")
	check(t, os.Truncate(journalPath(l.path), size))
	l, _ = f.open()
	f.commit(l, "b")
	if info, err := os.Stat(journalPath(l.path) + ".damaged"); err != nil || info.Size() != size || len(f.warnings) != 1 {
		t.Errorf("%v, warnings %q", err, f.warnings)
	}
}

// The two processes of a replacement have a file each, and the later history survives.
func TestTwoProcesses(t *testing.T) {
	f := newFixture(t)
	old, _ := f.open()
	next, _ := f.open()
	if old.Shared() || !next.Shared() {
		t.Errorf("shared: %v and %v", old.Shared(), next.Shared())
	}
	if _, err := f.OpenLog(&text{}); err == nil || !strings.Contains(err.Error(), "two other processes") {
		t.Errorf("a third process: %v", err)
	}
	for i, l := range []*Log{old, next} {
		l.Append(fmt.Append(nil, "history ", i))
		l.SetRecency(4, uint64(i))
		f.run(l, 0)
	}
	l, got := f.open()
	if check(t, l.db.Close()); got != "history 1" {
		t.Errorf("recovered %q", got)
	}
	if _, err := os.Stat(old.path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the older file: %v", err)
	}
}

func TestNewerVersionIsKept(t *testing.T) {
	f := newFixture(t)
	l, _ := f.open()
	check(t, l.db.Update(func(tx *bolt.Tx) error { return put(tx, bucketMeta, keyHead, []byte{version + 1}) }))
	check(t, l.db.Close())
	if _, err := f.OpenLog(&text{}); err == nil || !strings.Contains(err.Error(), "format version 02") || len(f.warnings) > 0 {
		t.Errorf("%v, warnings %q", err, f.warnings)
	}
}

var sample = replica.Record{
	Last:     replica.Session{Number: 7, ID: 70, Ring: 12, Voters: []uint32{1, 2, 3}},
	Attempts: []replica.Session{{Number: 8, ID: 1<<64 - 1, Ring: 16, Voters: []uint32{1}}},
	Holders:  []uint32{1, 2, 3}, Durable: true,
}

func (f *fixture) wantRecord(want replica.Record) {
	f.t.Helper()
	if got, err := f.ReadRecord(); err != nil || !reflect.DeepEqual(got, want) {
		f.t.Errorf("record %+v (%v), want %+v", got, err, want)
	}
}

func TestRecord(t *testing.T) {
	f := newFixture(t)
	f.wantRecord(replica.Record{})
	check(t, f.WriteRecord(sample))
	check(t, f.WriteRecord(replica.Record{Last: sample.Last})) // by a process that lags
	f.wantRecord(sample)
	check(t, os.WriteFile(filepath.Join(f.path, "record.db"), bytes.Repeat([]byte("x"), 1<<15), 0o600))
	if f.wantRecord(replica.Record{Damaged: true}); len(f.warnings) != 1 {
		t.Errorf("warnings %q", f.warnings)
	}
}

// The files of version 1 must open in every later release. Never replace them.
func TestVersion1(t *testing.T) {
	if binary.NativeEndian.Uint16([]byte{1, 0}) != 1 {
		t.Skip("skip: bbolt files have the byte order of their machine, and these are little-endian")
	}
	f := newFixture(t)
	if *record {
		check(t, f.WriteRecord(sample))
		l, _ := f.open()
		l.Reset(strings.NewReader("image"))
		l.Append([]byte(" one"))
		f.commit(l, " two")
	}
	for _, name := range []string{"record.db", slots[0], journalPath(slots[0])} {
		path, fixed := filepath.Join(f.path, name), "testdata/v1/"+name+".gz"
		if _, err := os.Stat(fixed); *record && err != nil {
			data, err := os.ReadFile(path)
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			_, _ = w.Write(data)
			check(t, errors.Join(err, w.Close(), os.WriteFile(fixed, packed.Bytes(), 0o644)))
		}
		packed, err := os.ReadFile(fixed)
		check(t, err)
		r, err := gzip.NewReader(bytes.NewReader(packed))
		check(t, err)
		data, err := io.ReadAll(r)
		check(t, errors.Join(err, os.WriteFile(path, data, 0o600)))
	}
	f.wantRecord(sample)
	l, got := f.open()
	if check(t, l.db.Close()); got != "image one two" {
		t.Errorf("recovered %q", got)
	}
}

func TestGroupStartsOneCommit(t *testing.T) {
	f := newFixture(t)
	l, _ := f.open()
	select {
	case <-l.wake:
	default:
	}
	l.Group(func() {
		l.Append([]byte("a"))
		if l.Append([]byte("b")); len(l.wake) != 0 {
			t.Error("a commit can start within the group")
		}
	})
	if len(l.wake) != 1 {
		t.Error("no commit starts after the group")
	}
	f.run(l, 1)
	l, got := f.open()
	if f.run(l, 1); got != "ab" {
		t.Errorf("recovered %q", got)
	}
}
