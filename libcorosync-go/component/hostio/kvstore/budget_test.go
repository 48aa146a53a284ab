package kvstore

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Nested watches get the notifications and horizons that separate ones would, and the sizes stay exact.
func TestWatchesAndSizesWhileTheHistoryShrinks(t *testing.T) {
	keys := rapid.StringMatching("[ab]{0,4}")
	rapid.Check(t, func(t *rapid.T) {
		notified, selectors, horizons := map[uint64]bool{}, map[uint64]Selector{}, map[Selector]uint64{}
		s := New(func(c replica.Client, _ []byte) { notified[c.Number] = true })
		client := rapid.Uint64Range(1, 8)
		t.Repeat(map[string]func(*rapid.T){
			"watch": func(t *rapid.T) {
				c, sel := client.Draw(t, "client"), Selector{keys.Draw(t, "key"), rapid.Bool().Draw(t, "prefix")}
				selectors[c], horizons[sel] = sel, s.horizon(sel)
				s.do(c, Request{Op: Watch, Selector: sel})
			},
			"put": func(t *rapid.T) {
				key := keys.Draw(t, "key") + "a"
				clear(notified)
				s.set(key, make([]byte, rapid.IntRange(0, 300).Draw(t, "size")))
				for c, sel := range selectors {
					if notified[c] != sel.matches(key) {
						t.Fatalf("%q: the watch of %v is notified: %t", key, sel, notified[c])
					}
				}
			},
			"delete": func(t *rapid.T) { s.do(9, Request{Op: Delete, Selector: Selector{keys.Draw(t, "key"), true}}) },
			"shrink": func(t *rapid.T) {
				before := slices.Collect(s.history.Values())
				s.shrinkHistory(rapid.IntRange(0, 1000).Draw(t, "limit"))
				s.watches.flush(s.notify)
				for _, dropped := range before[:len(before)-s.history.Len()] {
					for sel := range horizons {
						if sel.matches(dropped.Key) {
							horizons[sel] = dropped.Revision
						}
					}
				}
			},
			"": func(t *rapid.T) {
				for _, sel := range selectors {
					if got := s.horizon(sel); got != horizons[sel] {
						t.Fatalf("%v has the horizon %d, want %d", sel, got, horizons[sel])
					}
				}
				saved, loaded := must(s.Save()), New(nil)
				if must(0, loaded.Load(saved)); loaded.sizes != s.sizes || len(saved) > s.SnapshotSize() {
					t.Fatalf("%+v, %+v after a load; the snapshot has %d of %d bytes", s.sizes, loaded.sizes, len(saved), s.SnapshotSize())
				}
			},
		})
	})
}

func TestTrim(t *testing.T) {
	s, untrimmed := New(nil), New(nil)
	for _, s := range []*Store{s, untrimmed} {
		for i := range 20 {
			s.set(fmt.Sprint(i), make([]byte, 100<<10))
		}
		if s.Trim(0) != nil {
			t.Error("a trim is due although the history has only present values")
		}
		s.do(1, Request{Op: Delete, Selector: Selector{"1", true}})
	}
	if s.Trim(2<<20) != nil {
		t.Error("a trim promises more than was deleted")
	}
	change := s.Trim(1 << 20)
	s.Change(replica.Client{}, change)
	s.Change(replica.Client{}, change)
	if size := len(must(s.Save())); size > 9*100<<10+trimmedHistory || s.Trim(0) != nil || s.Trims() != 1 {
		t.Errorf("a snapshot has %d bytes after %d trims", size, s.Trims())
	}
	if got, want := s.set("next", nil), untrimmed.set("next", nil); got.Revision != want.Revision || got.Digest != want.Digest {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestGrowth(t *testing.T) {
	s := New(nil)
	s.set("key", []byte("12345"))
	for want, r := range map[int]Request{
		0: {Selector: Selector{Key: "key"}, Value: []byte("1")},
		2: {Selector: Selector{Key: "key"}, Value: []byte("1234567")},
		4: {Selector: Selector{Key: "new"}, Value: []byte("1")},
	} {
		if r.Op = Put; !s.Stores(r.Encode()) || s.Growth(r.Encode()) != want {
			t.Errorf("%+v grows the store by %d, want %d", r, s.Growth(r.Encode()), want)
		}
		if r.Op = Delete; s.Stores(r.Encode()) {
			t.Error("a deletion stores data")
		}
	}
}

func TestDeletionReportsProgress(t *testing.T) {
	s, steps := New(func(replica.Client, []byte) {}), 0
	s.OnProgress(func() { steps++ })
	for i := range 100 {
		s.set(fmt.Sprint(strings.Repeat("k", 100), i), nil)
		s.do(uint64(i), Request{Op: Watch, Selector: Selector{strings.Repeat("k", i), true}})
	}
	saved := must(s.Save())
	s.Clear()
	must(0, s.Load(saved))
	if deleted := s.do(1, Request{Op: Delete, Selector: all}).Deleted; deleted != 100 || steps != 100 {
		t.Errorf("%d keys were deleted in %d steps", deleted, steps)
	}
}
