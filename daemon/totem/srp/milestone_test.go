package srp

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func TestStuckMember(t *testing.T) {
	var s flowState
	last, mixed := seq.New(10), true
	visit := func(when string, n uint32, want bool) {
		t.Helper()
		aru := seq.New(n)
		last = last.Next()
		s.confirm(aru, mixed)
		if got := s.milestone.reached(&wire.Token{Seq: last, ARU: aru}, last, 1, 0); got != want {
			t.Errorf("%s: progress is %t", when, got)
		}
	}
	visit("at first", 5, true)
	visit("nobody waits", 5, true)
	s.await(seq.New(8))
	visit("a service waits", 5, false)
	visit("the member advances", 6, true)
	visit("it is stuck again", 6, false)
	visit("it has the awaited message", 8, true)
	visit("the wait is over", 8, true)
	mixed = false
	visit("all members use slices", 8, false)
}
