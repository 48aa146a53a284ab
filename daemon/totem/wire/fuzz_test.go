package wire

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

// FuzzTrailers checks that each extension that is accepted, in either byte order, has the same value after it is written again.
func FuzzTrailers(f *testing.F) {
	head, ring := NoRing(2), totem.RingID{Rep: 1, Seq: 8}
	suspicion := Suspicion{Observing: true, Suspects: []totem.NodeID{3, 4}}
	f.Add(AppendDirect(head.Append(nil), []byte("message")))
	f.Add(AppendInstalled(head.Append(nil), ring))
	f.Add(Terms{time.Second, 2 * time.Second}.Append(AppendTokenFirst(head.Append(nil), ring)))
	f.Add(suspicion.Append(head.Append(nil)))
	f.Add(suspicion.append(head.AppendForeign(nil), true))
	f.Add(Challenge{true, 7, 99}.Frame(2))
	f.Add(Probe{From: 2, ID: 3, Large: true}.Frame(60))
	join := Join{Proc: []totem.NodeID{1}, Failed: []totem.NodeID{2}}
	f.Add(Departure{DepartureKilled, 1}.Append(join.Append(nil)))
	var token Token
	token.RTR = slices.Grow(token.RTR, 2)[:2]
	f.Add(AppendSliceSets(token.Append(nil), []SliceSet{5, AllSlices}))
	f.Fuzz(func(t *testing.T, frame []byte) {
		frame = slices.Clip(frame)
		if text := Describe(frame); text == "" || strings.Contains(text+PeerHint(frame), "\n") {
			t.Errorf("%q is not one line of a log", text)
		}
		marked := bytes.Clone(frame)
		if MarkIncarnation(marked, 2, Incarnation(frame, 2)); !bytes.Equal(marked, frame) {
			t.Errorf("the incarnation is written as %x", marked)
		}
		for _, foreign := range []bool{false, true} {
			checkTrailer(t, frame[min(len(frame), HoldCancelLen):], foreign)
		}
		roundTrip(t, frame, false, func(b []byte, _ bool) (Challenge, bool) { return ParseChallenge(b) },
			func(c Challenge) []byte { return c.Frame(2) })
		roundTrip(t, frame, false, func(b []byte, _ bool) (Probe, bool) { return ParseProbe(b) },
			func(p Probe) []byte { return p.Frame(0) })
		checkDeparture(t, frame)
		checkSliceSets(t, frame)
	})
}

func roundTrip[T any](t *testing.T, b []byte, foreign bool, parse func([]byte, bool) (T, bool), write func(T) []byte) {
	v, ok := parse(b, foreign)
	if !ok {
		return
	}
	out := write(v)
	if again, ok := parse(out, false); !ok || len(out) > len(b) || !reflect.DeepEqual(again, v) {
		t.Errorf("%#v is written as %x, and read back as %#v", v, out, again)
	}
}

func checkTrailer(t *testing.T, b []byte, foreign bool) {
	roundTrip(t, b, foreign, ParseInstalled, func(r totem.RingID) []byte { return AppendInstalled(nil, r) })
	roundTrip(t, b, foreign, ParseTerms, func(v Terms) []byte { return v.Append(AppendTokenFirst(nil, totem.RingID{})) })
	roundTrip(t, b, foreign, func(b []byte, foreign bool) ([]byte, bool) { return ParseDirect(b, 0, foreign) },
		func(msg []byte) []byte { return AppendDirect(nil, msg) })
	roundTrip(t, b, foreign, func(b []byte, foreign bool) (totem.RingID, bool) { return ParseTokenFirst(b, 0, foreign) },
		func(r totem.RingID) []byte { return AppendTokenFirst(nil, r) })
	roundTrip(t, b, foreign, func(b []byte, foreign bool) (*Suspicion, bool) { s := new(Suspicion); return s, s.Parse(b, foreign) },
		func(s *Suspicion) []byte { return s.Append(nil) })
}

func checkDeparture(t *testing.T, frame []byte) {
	var j Join
	if j.Parse(frame) != nil {
		return
	}
	node, d := j.Departure(frame)
	if node == 0 {
		return
	}
	out := d.Append(j.Append(nil))
	if err := j.Parse(out); err != nil {
		t.Fatal(err)
	}
	if same, again := j.Departure(out); same != node || again != d {
		t.Errorf("%+v of node %d is read back as %+v of node %d", d, node, again, same)
	}
}

func checkSliceSets(t *testing.T, frame []byte) {
	var token Token
	if token.Parse(frame) != nil {
		return
	}
	sets := token.SliceSets(nil, frame)
	out := AppendSliceSets(token.Append(nil), sets)
	if err := token.Parse(out); err != nil {
		t.Fatal(err)
	}
	if again := token.SliceSets(nil, out); len(sets) != len(token.RTR) || !slices.Equal(again, sets) {
		t.Errorf("%x for %d requests is read back as %x", sets, len(token.RTR), again)
	}
}
