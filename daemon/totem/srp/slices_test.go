package srp

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func TestSlicesFollowTheirRequests(t *testing.T) {
	var s sliceState
	slice := wire.Slice{Ring: firstRing, Seq: seq.New(2), Total: 2 * wire.SliceSize, Data: make([]byte, wire.SliceSize)}
	expect(t, "length after one slice", len(s.add(&slice)), 0)
	token := wire.Token{Ring: firstRing}
	for _, n := range []uint32{1, 2, 3, 2} {
		s.request(&token, seq.New(n))
	}
	s.filterRequests(&token, func(r wire.RTR, _ wire.SliceSet) bool { return r.Seq != seq.New(1) })
	expect(t, "requests", len(token.RTR), 2)
	expectList(t, "wanted", s.wanted, 0b10, wire.AllSlices)
	slice.Index++
	expect(t, "length after both", len(s.add(&slice)), slice.Total)
}
