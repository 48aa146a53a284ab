package store

import (
	"math/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// All that bbolt writes is accepted: deep trees, inline and empty buckets, large values, and each size of page.
func TestSoundPages(t *testing.T) {
	for _, size := range []int{1 << 10, 4 << 10, 64 << 10} {
		path, r := filepath.Join(t.TempDir(), "db"), rand.New(rand.NewSource(1))
		db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true, PageSize: size, FreelistType: bolt.FreelistMapType})
		check(t, err)
		f, err := os.Open(path)
		check(t, err)
		for range 40 {
			check(t, scanFile(f).damage)
			check(t, db.Update(func(tx *bolt.Tx) error {
				_ = tx.DeleteBucket(logBucket(r.Uint64() % 8)) // may be absent
				name := logBucket(r.Uint64() % 8)
				_, err := tx.CreateBucketIfNotExists(name)
				for range r.Intn(1 << r.Intn(9)) {
					check(t, put(tx, name, key(r.Uint64()), make([]byte, r.Intn(1<<r.Intn(15)))))
				}
				return err
			}))
		}
		if m, both := latestMeta(f); !both || m.pageSize != uint64(size) || m.transaction != 41 {
			t.Errorf("pages of %d bytes: %+v", size, m)
		}
		check(t, f.Close())
		check(t, db.Close())
	}
}

func TestDamagedPages(t *testing.T) {
	source := filepath.Join(t.TempDir(), "db")
	whole := writeDatabase(t, source, []byte(sampleHead), nil)
	file, err := os.Open(source)
	check(t, err)
	m, _ := latestMeta(file)
	check(t, file.Close())
	for name, damage := range map[string]func(root, free []byte){
		"no buckets":        func(root, _ []byte) { native.PutUint16(root[10:], 0) },
		"huge bucket":       func(root, _ []byte) { native.PutUint32(root[pageHeader+elementSize+12:], 0x6c000000) },
		"used page is free": func(_, free []byte) { native.PutUint64(free[pageHeader:], m.root) },
		"huge free list": func(_, free []byte) {
			native.PutUint16(free[10:], longFreeList)
			native.PutUint64(free[pageHeader:], 1<<40)
		},
		"cycle": func(root, _ []byte) {
			native.PutUint16(root[8:], branchPage)
			native.PutUint64(root[pageHeader+8:], m.root)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, data := newFixture(t), append([]byte(nil), whole...)
			damage(data[m.root*m.pageSize:], data[m.freeList*m.pageSize:])
			path := filepath.Join(f.path, slots[0])
			check(t, os.WriteFile(path, data, 0o600))
			l, got := f.open()
			if check(t, l.db.Close()); (got == sampleImage) != strings.HasPrefix(name, "huge") || got != "" && got != sampleImage || len(f.warnings) != 1 {
				t.Errorf("recovered %d bytes, warnings %q", len(got), f.warnings)
			}
			f.wantKept(path, data)
		})
	}
}
