package wire

import (
	"reflect"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

func TestSuspicion(t *testing.T) {
	want := Suspicion{Observing: true, Suspects: []totem.NodeID{2, 70000}}
	for _, foreign := range []bool{false, true} {
		trailer := want.append(nil, foreign)
		var got Suspicion
		if !got.Parse(trailer, foreign) || !reflect.DeepEqual(got, want) {
			t.Errorf("foreign %v: got %+v", foreign, got)
		}
		for n := range trailer {
			if got.Parse(trailer[:n], foreign) {
				t.Errorf("foreign %v: the first %d bytes are accepted", foreign, n)
			}
		}
	}
	if long := (Suspicion{Suspects: make([]totem.NodeID, totem.MaxNodes+1)}); new(Suspicion).Parse(long.Append(nil), false) {
		t.Error("more suspects than a ring has members are accepted")
	}
}
