package ckpt

import (
	"bytes"
	"io"
	"testing"
	"testing/iotest"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// A snapshot is read while the state goes on changing.
func TestSnapshotIsFrozen(t *testing.T) {
	s := New()
	do := func(requests ...Request) {
		t.Helper()
		for _, r := range requests {
			if r.ID = 1; s.apply(replica.Client{Node: 1, Number: 1}, r).Error != cserr.OK {
				t.Fatalf("%+v failed", r)
			}
		}
	}
	do(Request{Op: Open, Name: []byte("c"), Attributes: &Attributes{MaxSections: 9, MaxSectionSize: 99, MaxSectionID: 9}})
	for _, name := range []string{"a", "b", "c", "d"} {
		do(Request{Op: Create, Section: []byte(name), Data: []byte("before"), Time: Forever})
	}
	want, _ := s.Save()
	snapshot, _ := s.Snapshot()
	do(Request{Op: Write, Section: []byte("a"), Data: []byte("X")}, Request{Op: Write, Section: []byte("b"), Offset: 5, Data: []byte("XX")},
		Request{Op: Overwrite, Section: []byte("c"), Data: []byte("X")}, Request{Op: Delete, Section: []byte("d")})
	if got, err := io.ReadAll(iotest.OneByteReader(snapshot)); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the snapshot is %q (%v), want %q", got, err, want)
	}
	if sections := s.Find(1).Sections; string(sections["a"].Data)+string(sections["b"].Data)+string(sections["c"].Data) != "XeforebeforXXX" {
		t.Errorf("the state has %+v", sections)
	}
}
