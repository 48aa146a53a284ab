package clm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

func node(id uint32) Node {
	return Node{ID: id, Name: fmt.Sprintf("10.0.0.%d", id), Address: []byte{10, 0, 0, byte(id)}, Boot: int64(id) * 1000}
}

func text(items []Item) (s string) {
	for _, i := range items {
		s += fmt.Sprintf("%d:%c ", i.ID, " =+-"[i.Change])
	}
	return s
}

// 1.1.4 told of each node that came with a merge in an event of its own.
func TestOneEventPerView(t *testing.T) {
	var told []string
	s := New(func(items []Item) { told = append(told, text(items)) })
	do := func(change []byte, want ...string) {
		t.Helper()
		s.Change(replica.Client{}, change)
		if !slices.Equal(told, want) {
			t.Errorf("told %q, want %q", told, want)
		}
		told = nil
	}
	do(Describe(node(1)))
	do(View(100, []uint32{1}), "1:+ ")
	do(Describe(node(2)))
	do(Describe(node(4)))
	do(View(50, []uint32{1, 2, 3, 4}), "1:= 2:+ 4:+ ") // 3 does not have the service
	do(View(50, []uint32{1, 2, 3, 4}))
	if s.Number() != 101 {
		t.Errorf("view %d", s.Number())
	}
	do(View(0, []uint32{2}), "1:- 2:= 4:- ")
	if s.Knows(1) || !s.Outdated([]uint32{1}) || s.Outdated([]uint32{1, 2}) {
		t.Error("a node that has left is known")
	}
	if n, _ := s.Member(2); n.Since != 101 || n.Name != "10.0.0.2" {
		t.Errorf("%+v", n)
	}

	saved, _ := s.Save()
	var other string
	o := New(func(items []Item) { other = text(items) })
	if err := o.Load(saved); err != nil || other != "2:+ " || o.Number() != s.Number() {
		t.Errorf("%v, told %q", err, other)
	}
	if again, _ := o.Save(); !slices.Equal(saved, again) {
		t.Errorf("%x, was %x", again, saved)
	}
}

func FuzzChange(f *testing.F) {
	f.Add(Describe(node(1)), View(1, []uint32{1, 2}))
	f.Fuzz(func(t *testing.T, a, b []byte) {
		s := New(nil)
		for _, c := range [][]byte{a, b} {
			s.Change(replica.Client{}, c)
		}
		saved, _ := s.Save()
		if err := New(nil).Load(saved); err != nil {
			t.Error(err)
		}
		_ = s.Load(a)
	})
}
