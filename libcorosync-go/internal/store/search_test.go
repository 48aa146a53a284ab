package store

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/tests/seed"
)

// TestStorageFaults runs a random workload, and then damages copies of its files. A recovery gives one of these:
//
//   - the whole history;
//   - an earlier history, with Damaged set and the files preserved;
//   - an earlier history without Damaged, only if all of the last frames, the seal included, are damaged as by a torn write,
//     or if both files of the latest slot are gone and nothing else shows that they existed.
func TestStorageFaults(t *testing.T) {
	seed.Each(t, 1, 6, func(t *testing.T, seed uint64) {
		w := workload{fixture: newFixture(t), Rand: rand.New(rand.NewPCG(seed, 0)), earlier: map[string]bool{"": true}}
		w.play()
		for i := range 8 {
			t.Run(fmt.Sprint(i), func(t *testing.T) {
				c := trial{fixture: newFixture(t), w: &w}
				check(t, os.CopyFS(c.path, os.DirFS(w.path)))
				for range 1 + w.IntN(3)*w.IntN(2) {
					c.inject()
				}
				c.verify()
			})
		}
	})
}

type workload struct {
	*fixture
	*rand.Rand
	log     *Log
	session uint64
	history string
	earlier map[string]bool
	frames  []writtenFrame // in the journal
}

type writtenFrame struct {
	from, to int
	before   string // the history
}

func (w *workload) play() {
	check(w.t, w.WriteRecord(sample))
	w.log, _ = w.open()
	w.write(func() { w.add("first") })
	for range w.IntN(40) {
		w.write(w.operate)
	}
	switch w.IntN(3) {
	case 0:
		check(w.t, stop(w.log))
		w.frames = nil
		return
	case 1:
		w.write(func() { check(w.t, w.log.seal()) })
	}
	w.log.close()
}

// write commits an operation, and notes its frame.
func (w *workload) write(operation func()) {
	f, transaction := writtenFrame{from: w.log.journal.offset, before: w.history}, [2]any{w.log, w.log.head.Frames}
	operation()
	w.step(w.log)
	if transaction != [2]any{w.log, w.log.head.Frames} {
		w.frames, f.from = nil, 0
	}
	if f.to = w.log.journal.offset; f.to > f.from {
		w.frames = append(w.frames, f)
	}
	w.earlier[w.history] = true
}

func (w *workload) operate() {
	switch w.IntN(24) {
	case 0:
		w.history = w.data(23)
		w.log.Reset(strings.NewReader(w.history))
	case 1, 2:
		w.log.Compact(strings.NewReader(w.history))
	case 3: // a crash
		w.log.close()
		w.log, _ = w.open()
		w.add(w.data(8))
	case 4: // a live replacement
		old := w.log
		w.log, _ = w.open()
		old.close()
		w.session++
		w.log.SetRecency(1, w.session)
		w.log.Reset(strings.NewReader(w.history))
	default:
		w.add(w.data(20))
	}
}

func (w *workload) data(bits int) string {
	return fmt.Sprint(w.Uint32()) + strings.Repeat([]string{"\x00", "\x01", "x"}[w.IntN(3)], w.IntN(1<<w.IntN(bits)))
}

func (w *workload) add(record string) {
	w.log.Append([]byte(record))
	w.history += record
}

// trial is a copy of a workload's files.
type trial struct {
	*fixture
	w     *workload
	flips []int // offsets in the latest journal
}

func (c *trial) latest() string { return filepath.Join(c.path, filepath.Base(c.w.log.path)) }

func (c *trial) inject() {
	paths := append(c.glob("*"), c.latest(), c.latest(), journalPath(c.latest()))
	path := paths[c.w.IntN(len(paths))]
	data, _ := os.ReadFile(path) // it may be deleted
	if len(data) == 0 {
		return
	}
	at, kind := c.offset(path, data), c.w.IntN(10)
	c.t.Logf("fault %d in %s at %d", kind, filepath.Base(path), at)
	switch kind {
	case 0:
		check(c.t, os.Remove(path))
		return
	case 1:
		data = data[:at*c.w.IntN(2)]
	case 2, 3:
		at &^= blockSize - 1
		clear(data[at:min(len(data), at+blockSize<<c.w.IntN(3))])
	default:
		if data[at] ^= 1 << c.w.IntN(8); path == journalPath(c.latest()) {
			c.flips = append(c.flips, at)
		}
	}
	check(c.t, os.WriteFile(path, data, 0o600))
}

// offset prefers the headers of pages and frames.
func (c *trial) offset(path string, data []byte) int {
	starts := []int{0, c.w.IntN(len(data))}
	for at := 0; at+8 <= len(data); at += blockSize {
		if native.Uint64(data[at:]) == uint64(at/blockSize) || filepath.Ext(path) == journalSuffix && at <= c.w.log.journal.offset {
			starts = append(starts, at)
		}
	}
	return min(len(data)-1, starts[c.w.IntN(len(starts))]+c.w.IntN(16<<c.w.IntN(7)))
}

// undetectable reports whether the faults can leave this history without a trace.
func (c *trial) undetectable(history string, files map[string][]byte) bool {
	if files[c.latest()] == nil && files[journalPath(c.latest())] == nil {
		record := files[filepath.Join(c.path, recordName)]
		return len(files) > 1 || !bytes.Equal(record, c.read(filepath.Join(c.w.path, recordName)))
	}
	// All frames after the first lost one must be damaged too, in any way.
	intact, damaged := c.read(journalPath(c.w.log.path)), files[journalPath(c.latest())]
	for _, f := range slices.Backward(c.w.frames) {
		if len(damaged) != journalSize || bytes.Equal(intact[f.from:f.to], damaged[f.from:f.to]) {
			break
		}
		flipped := slices.ContainsFunc(c.flips, func(at int) bool { return at >= f.from && at < f.to })
		if f.before == history {
			return flipped || !zeroed(damaged[f.from:]) || !c.w.log.head.Filled.has(f.from)
		}
	}
	return false
}

func (c *trial) verify() {
	files, size := map[string][]byte{}, 0
	for _, path := range c.glob("*") {
		files[path] = c.read(path)
		size += len(files[path])
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got, damaged := c.recovered()
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > uint64(8*size+16<<20) {
		c.t.Errorf("%d bytes allocated for files of %d", after.TotalAlloc-before.TotalAlloc, size)
	}
	if !c.w.earlier[got] || got != c.w.history && !damaged && !c.undetectable(got, files) {
		c.t.Fatalf("recovered %d of %d bytes, an earlier history: %v, Damaged: %v", len(got), len(c.w.history), c.w.earlier[got], damaged)
	}
	if len(files) > 0 {
		c.verifyRecord()
	}
	if damaged {
		c.verifyPreserved(files)
	}
	warnings := len(c.warnings)
	l, _ := c.open()
	c.append(l, "more")
	l.Compact(strings.NewReader(got + "more"))
	c.run(l, 0)
	c.want(got+"more", damaged)
	if slices.ContainsFunc(c.warnings[warnings:], func(w string) bool { return strings.Contains(w, errDamaged.Error()) }) {
		c.t.Errorf("damage has remained: %q", c.warnings)
	}
}

func (c *trial) verifyRecord() {
	r, err := c.ReadRecord()
	want := sample
	if want.Damaged = r.Damaged; err != nil || !reflect.DeepEqual(r, want) && !reflect.DeepEqual(r, replica.Record{Damaged: true}) {
		c.t.Errorf("record %+v, %v", r, err)
	}
}

func (c *trial) verifyPreserved(files map[string][]byte) {
	for path, data := range files {
		if exists(path + damagedSuffix) {
			path += damagedSuffix
		}
		if filepath.Base(path) != recordName && !bytes.Equal(c.read(path), data) {
			c.t.Errorf("%s is not preserved", filepath.Base(path))
		}
	}
}
