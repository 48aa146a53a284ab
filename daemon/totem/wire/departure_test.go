package wire

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

func TestDeparture(t *testing.T) {
	join := Join{Header: Header{NodeID: 3}, SystemFrom: 3, Proc: []totem.NodeID{1, 2}, Failed: []totem.NodeID{3}}
	leave := join
	leave.NodeID = 0
	killed := Departure{Reason: DepartureKilled, By: 2}
	whole := killed.Append(join.Append(nil))
	for name, x := range map[string]struct {
		frame []byte
		node  totem.NodeID
		why   Departure
	}{
		"failed to receive": {join.Append(nil), 0, Departure{}},
		"upstream's LEAVE":  {leave.Append(nil), 3, Departure{}},
		"with a reason":     {whole, 3, killed},
		"truncated":         {whole[:len(whole)-1], 0, Departure{}},
	} {
		var j Join
		if err := j.Parse(x.frame); err != nil {
			t.Fatal(err)
		}
		if node, why := j.Departure(x.frame); node != x.node || why != x.why {
			t.Errorf("%s: node %d, %+v", name, node, why)
		}
	}
}

func TestProbe(t *testing.T) {
	want := Probe{From: 7, ID: 200, Large: true}
	frame := want.Frame(1400)
	if got, ok := ParseProbe(frame); !ok || got != want || len(frame) != 1400 {
		t.Errorf("%+v %v, %d bytes", got, ok, len(frame))
	}
	c := NoRing(7)
	if _, ok := ParseProbe(AppendDirect(c.Append(nil), []byte("message"))); ok {
		t.Error("a direct message is taken for a probe")
	}
}
