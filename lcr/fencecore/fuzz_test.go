package fencecore

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// FuzzState applies one change for each line. A node never has two records, and a snapshot restores them.
func FuzzState(f *testing.F) {
	var lines []byte
	for _, op := range []fencing.Op{fencing.OpRequest, fencing.OpClaim, fencing.OpFail, fencing.OpRetry, fencing.OpClaim, fencing.OpSucceed, fencing.OpConfirm, fencing.OpWithdraw} {
		lines = fmt.Appendf(lines, "%s\n", fencing.Encode(fencing.Change{Op: op, Key: fencing.Key{Node: 9, Ring: 8}, Seen: 4}))
		f.Add(lines)
	}
	f.Fuzz(func(t *testing.T, lines []byte) {
		s, _ := apply()
		for line := range bytes.Lines(lines) {
			s.Change(replica.Client{Node: 1, Number: 1}, line)
		}
		seen := map[uint32]bool{}
		for _, e := range s.Entries {
			if seen[e.Record.Key.Node] {
				t.Fatalf("two records of one node: %s", s.Ask(nil))
			}
			seen[e.Record.Key.Node] = true
		}
		restored, _ := apply()
		data, err := s.Save()
		if err = errors.Join(err, restored.Load(data)); err != nil || !slices.Equal(restored.Entries, s.Entries) {
			t.Fatalf("%s became %s: %v", s.Ask(nil), restored.Ask(nil), err)
		}
	})
}
