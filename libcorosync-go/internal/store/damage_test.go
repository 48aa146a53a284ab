package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func (f *fixture) read(path string) []byte {
	f.t.Helper()
	data, err := os.ReadFile(path)
	check(f.t, err)
	return data
}

func (f *fixture) edit(path string, change func(data []byte)) []byte {
	f.t.Helper()
	data := f.read(path)
	change(data)
	check(f.t, os.WriteFile(path, data, 0o600))
	return data
}

func (f *fixture) glob(pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(f.path, pattern))
	check(f.t, err)
	return paths
}

// recovered returns the history, and whether the record has Damaged set.
func (f *fixture) recovered() (string, bool) {
	f.t.Helper()
	l, got := f.open()
	l.close()
	r, err := f.ReadRecord()
	check(f.t, err)
	return got, r.Damaged
}

func (f *fixture) want(history string, damaged bool) {
	f.t.Helper()
	if got, marked := f.recovered(); got != history || marked != damaged {
		f.t.Errorf("recovered %.40q with Damaged %v, want %.40q and %v; warnings %q", got, marked, history, damaged, f.warnings)
	}
}

// stop runs a log whose context has ended.
func stop(l *Log) error {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return l.Run(ctx, func(uint64) {})
}

// openABCD returns a log with "a" in the database, and "b", "c" and "d" in one frame each.
func openABCD(t *testing.T) (*fixture, *Log) {
	f := newFixture(t)
	l, _ := f.open()
	f.append(l, "a", "b", "c", "d")
	return f, l
}

func flipFrame(n int) func([]byte) {
	return func(journal []byte) { journal[n*blockSize+frameHeader+1] ^= 1 }
}

// A torn last frame is a commit that never completed. Any other missing frame is damage.
func TestJournalDamage(t *testing.T) {
	for frame, want := range []string{"a", "ab", "abc"} {
		f, l := openABCD(t)
		l.close()
		data := f.edit(journalPath(l.path), flipFrame(frame))
		if f.want(want, frame < 2); frame < 2 {
			f.wantKept(journalPath(l.path), data)
		} else if torn := f.glob("torn-*.frame"); len(torn) != 1 || !bytes.Equal(f.read(torn[0]), data[frame*blockSize:][:frameHeader+2]) {
			t.Errorf("torn frames: %q", torn)
		}
	}
}

func TestZeroedTailIsDamage(t *testing.T) {
	f, l := openABCD(t)
	l.close()
	f.edit(journalPath(l.path), func(data []byte) { clear(data[blockSize:]) })
	f.want("ab", true)
}

func TestZerosOfAnOldFrameAreNoDamage(t *testing.T) {
	f, zeros := newFixture(t), string(make([]byte, 3*blockSize))
	l, _ := f.open()
	f.append(l, "a", zeros)
	check(t, stop(l))
	f.want("a"+zeros, false)
}

func TestIdleLogIsSealed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, l := openABCD(t)
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- l.Run(ctx, func(uint64) { t.Error("stored is called without a commit") }) }()
		time.Sleep(100 * sealDelay)
		synctest.Wait()
		if l.journal.offset != 4*blockSize {
			t.Errorf("the journal has %d frames, want 4", l.journal.offset/blockSize)
		}
		crashed := newFixture(t)
		check(t, os.CopyFS(crashed.path, os.DirFS(f.path)))
		cancel()
		check(t, <-done)
		crashed.edit(filepath.Join(crashed.path, journalPath(slots[0])), flipFrame(2))
		crashed.want("abc", true)
	})
}

func TestStopWritesTheQueue(t *testing.T) {
	f, l := openABCD(t)
	l.Append([]byte("e"))
	check(t, stop(l))
	f.want("abcde", false)
}

// bbolt falls back to the previous transaction. The frames after the lost one must not be appended to that.
func TestLostTransaction(t *testing.T) {
	for _, flipped := range []bool{true, false} {
		f := newFixture(t)
		l, _ := f.open()
		f.append(l, "a")
		before := f.read(l.path)
		f.append(l, strings.Repeat("b", maxFrame), "c")
		m, _ := latestMeta(l.file)
		l.close()
		f.edit(l.path, func(data []byte) {
			if data[m.transaction%2*m.pageSize+pageHeader+20] ^= 1; !flipped {
				copy(data, before[:2*m.pageSize])
			}
		})
		f.want("a", true)
	}
}

func TestMissingFiles(t *testing.T) {
	for pattern, want := range map[string]string{"state-a.db": "", "state-a.journal": "a", "state-a.*": "", recordName: "abcd", "*.db": ""} {
		for _, lose := range []func(string) error{os.Remove, func(path string) error { return os.Truncate(path, 0) }} {
			f, l := openABCD(t)
			l.close()
			for _, path := range f.glob(pattern) {
				check(t, lose(path))
			}
			f.want(want, true)
			check(t, f.WriteRecord(sample))
			f.want(want, false)
		}
	}
}

func TestPreservedFilesAreNotOverwritten(t *testing.T) {
	f, want := newFixture(t), map[string][]byte{}
	for _, suffix := range []string{".damaged", ".2.damaged", ".3.damaged"} {
		l, _ := f.open()
		f.commit(l, "a", "b", "c")
		want[l.path+suffix], want[journalPath(l.path)+suffix] = f.read(l.path), f.edit(journalPath(l.path), flipFrame(0))
	}
	f.want("aaa", true)
	for path, data := range want {
		if !bytes.Equal(f.read(path), data) {
			t.Errorf("%s has changed", path)
		}
	}
}

// Each case builds the directory that a crash after one step of a salvage leaves.
func TestInterruptedSalvage(t *testing.T) {
	for name, interrupt := range map[string]func(f *fixture, path string) error{
		"half copied":    func(_ *fixture, path string) error { return os.WriteFile(path+".new", []byte("half"), 0o600) },
		"half preserved": func(_ *fixture, path string) error { return os.Link(path, path+damagedSuffix) },
		"renamed": func(f *fixture, path string) error {
			f.recovered()
			return os.Link(journalPath(path)+damagedSuffix, journalPath(path))
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, l := openABCD(t)
			l.close()
			data := f.edit(journalPath(l.path), flipFrame(1))
			check(t, errors.Join(f.markDamaged(), interrupt(f, l.path)))
			l, _ = f.open()
			f.commit(l, "x", "y")
			if f.want("abxy", true); !bytes.Equal(f.read(f.glob("*.journal*.damaged")[0]), data) {
				t.Error("the preserved journal has changed")
			}
		})
	}
}

func TestNoSalvageWithoutTheRecord(t *testing.T) {
	f, l := openABCD(t)
	l.close()
	data, record := f.edit(journalPath(l.path), flipFrame(1)), filepath.Join(f.path, recordName)
	check(t, errors.Join(os.Remove(record), os.Mkdir(record, 0o700)))
	if _, err := f.OpenLog(&text{}); !errors.Is(err, errDamaged) || !bytes.Equal(f.read(journalPath(l.path)), data) {
		t.Errorf("the damage is no longer visible: %v", err)
	}
}

func TestOtherSlotSurvivesDamage(t *testing.T) {
	f, old := openABCD(t)
	next, _ := f.open()
	old.close()
	next.SetRecency(1, 1)
	next.Reset(strings.NewReader("abcde"))
	f.commit(next, "f", "g")
	f.edit(journalPath(next.path), flipFrame(1))
	f.want("abcde", true)
	check(t, os.Truncate(next.path, 0))
	f.want("abcd", true)
}

func TestOtherSlotIsPreservedOnce(t *testing.T) {
	f, old := openABCD(t)
	next, _ := f.open()
	old.close()
	next.SetRecency(1, 1)
	f.commit(next, "a", "b", "c", "d")
	f.edit(journalPath(next.path), flipFrame(2))
	database, journal := f.read(old.path), f.read(journalPath(old.path))
	f.want("ab", true)
	f.want("ab", true)
	check(t, f.WriteRecord(sample))
	f.want("ab", false)
	if exists(old.path) || len(f.glob("*.damaged")) != 4 ||
		!bytes.Equal(f.read(old.path+damagedSuffix), database) || !bytes.Equal(f.read(journalPath(old.path)+damagedSuffix), journal) {
		t.Errorf("files %q", f.glob("*"))
	}
}

func TestIntactSlotWinsTie(t *testing.T) {
	for damaged := range slots {
		f, old := openABCD(t)
		next, _ := f.open()
		old.close()
		f.commit(next, "a", "b", "c", "d")
		f.edit(journalPath(filepath.Join(f.path, slots[damaged])), flipFrame(1))
		f.want("abcd", true)
		f.want("abcd", true)
	}
}

func TestDamageWhileRunning(t *testing.T) {
	for name, c := range map[string]struct {
		damage func(l *Log) error
		want   string
	}{
		"database deleted":   {func(l *Log) error { return os.Remove(l.path) }, "abcd"},
		"database truncated": {func(l *Log) error { return os.Truncate(l.path, 0) }, ""},
		"journal deleted":    {func(l *Log) error { return os.Remove(journalPath(l.path)) }, "a"},
		"journal truncated":  {func(l *Log) error { return os.Truncate(journalPath(l.path), blockSize) }, "ab"},
		"pages zeroed": {func(l *Log) error {
			m, _ := latestMeta(l.file)
			_, err := l.file.WriteAt(make([]byte, (m.pages-2)*m.pageSize), int64(2*m.pageSize))
			return err
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f, l := openABCD(t)
			check(t, c.damage(l))
			if err := stop(l); !errors.Is(err, errDamaged) || len(f.glob("*.damaged")) == 0 {
				t.Errorf("%v, files %q", err, f.glob("*"))
			}
			check(t, f.WriteRecord(sample))
			f.want(c.want, true)
		})
	}
}

// badSector fails each read that reaches one offset.
type badSector struct {
	io.ReaderAt
	offset int64
}

func (b badSector) ReadAt(p []byte, offset int64) (int, error) {
	if good := b.offset - offset; good >= 0 && good < int64(len(p)) {
		n, _ := b.ReaderAt.ReadAt(p[:good], offset)
		return n, syscall.EIO
	}
	return b.ReaderAt.ReadAt(p, offset)
}

func TestUnreadableSector(t *testing.T) {
	f := newFixture(t)
	l, _ := f.open()
	f.commit(l, "a", strings.Repeat("b", maxFrame), "c", "d")
	data := f.read(l.path)
	s, sector := newSlot(l.path, nil), badSector{bytes.NewReader(data), int64(bytes.Index(data, []byte("bbbb")))}
	err := s.verify(scan(sector, uint64(len(data))))
	var h text
	if check(t, s.load(&h)); !errors.Is(err, errDamaged) || h.String() != "a" {
		t.Errorf("%d bytes from the database: %v", h.Len(), err)
	}
	j := journal{salt: l.head.Salt, sequence: l.head.Frames}
	if frames, err := j.readFrom(badSector{bytes.NewReader(f.read(journalPath(l.path))), blockSize}); !errors.Is(err, errDamaged) || len(frames) != 1 {
		t.Errorf("%d frames from the journal: %v", len(frames), err)
	}
}
