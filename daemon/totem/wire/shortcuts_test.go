package wire

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

var (
	someAppointment = Appointment{seq.New(1), 2, 3, seq.New(4)}
	someGrant       = Grant{5, seq.New(6), 7}
	someShortcuts   = Shortcuts{8, 9, someAppointment, Routing | Outdated, []Grant{someGrant}, [64]byte{1, 63: 2}, 13, seq.New(15), NoRest}
	someSequencing  = Sequencing{totem.RingID{Rep: 10, Seq: 11}, true, someAppointment, someGrant}
	someReceipt     = Receipt{someSequencing.Ring, true, seq.New(14)}
)

// swapFields reverses the bytes of consecutive fields with the given sizes.
func swapFields(b []byte, sizes ...int) []byte {
	rest := b
	for _, size := range sizes {
		slices.Reverse(rest[:size])
		rest = rest[size:]
	}
	return b
}

func parseShortcuts(frame []byte) (s Shortcuts, err error) {
	var token Token
	if err = token.Parse(frame); err == nil {
		err = s.Parse(&token, frame)
	}
	return s, err
}

func TestShortcutTrailersInBothByteOrders(t *testing.T) {
	token := Token{RTR: make([]RTR, 2)}
	foreign := swapFields(someShortcuts.Append(nil), 4, 4, 4, 4, 4, 4, 4, 1, 1, 4, 4, 4)
	swapFields(foreign[len(foreign)-8:], 4, 4)
	for name, frame := range map[string][]byte{
		"native":           someShortcuts.Append(token.Append(nil)),
		"after slice sets": someShortcuts.Append(AppendSliceSets(token.Append(nil), []SliceSet{5, 6})),
		"foreign":          append(token.AppendForeign(nil), foreign...),
	} {
		if got, err := parseShortcuts(frame); err != nil || !reflect.DeepEqual(got, someShortcuts) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
		if _, err := parseShortcuts(frame[:len(frame)-1]); !errors.Is(err, ErrShort) {
			t.Errorf("%s, truncated: %v", name, err)
		}
		if got, err := parseShortcuts(frame[:len(frame)-8]); err != nil || got.Accepting != 0 || got.Visited != someShortcuts.Visited {
			t.Errorf("%s, from release 0.4.0: %+v, %v", name, got, err)
		}
	}
	var r Receipt
	if !r.Parse(swapFields(someReceipt.Append(nil), 4, 4, 8, 1, 4), true) || r != someReceipt {
		t.Errorf("foreign receipt: %+v", r)
	}
	var s Sequencing
	if !s.Parse(swapFields(someSequencing.Append(nil), 4, 4, 8, 1, 4, 4, 4, 4, 4, 4, 4), true) || s != someSequencing {
		t.Errorf("foreign request: %+v", s)
	}
	got, want := RoundTrip{}, RoundTrip{true, 12}
	if !got.Parse(swapFields(want.Append(nil), 4, 1, 8), true) || got != want {
		t.Errorf("foreign reply: %+v", got)
	}
}

func FuzzShortcutTrailers(f *testing.F) {
	// The trailer of release 0.4.0 ends before two words that then count as 0. It is the shortest form of such a value.
	write := func(s Shortcuts) []byte {
		b := s.Append(new(Token).Append(nil))
		if s.Accepting == 0 && s.Confirmed.Uint32() == 0 && s.Rest == NoRest {
			return b[:len(b)-8]
		}
		return b
	}
	f.Add(write(someShortcuts))
	f.Add(write(Shortcuts{Capable: 1}))
	f.Add(someSequencing.Append(nil))
	f.Add(new(RoundTrip).Append(nil))
	f.Add(someReceipt.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		b = slices.Clip(b)
		roundTrip(t, b, false, func(b []byte, _ bool) (Shortcuts, bool) {
			s, err := parseShortcuts(b)
			return s, err == nil && s.Capable != 0
		}, write)
		roundTrip(t, b, false, func(b []byte, foreign bool) (*Receipt, bool) { r := new(Receipt); return r, r.Parse(b, foreign) },
			func(r *Receipt) []byte { return r.Append(nil) })
		roundTrip(t, b, false, func(b []byte, foreign bool) (*Sequencing, bool) { s := new(Sequencing); return s, s.Parse(b, foreign) },
			func(s *Sequencing) []byte { return s.Append(nil) })
		roundTrip(t, b, false, func(b []byte, foreign bool) (*RoundTrip, bool) { r := new(RoundTrip); return r, r.Parse(b, foreign) },
			func(r *RoundTrip) []byte { return r.Append(nil) })
	})
}

func TestRestFollowsTheShortcuts(t *testing.T) {
	for sent, want := range map[Rest]Rest{RestOffered: RestOffered, RestAnnounced: RestAnnounced, 3: NoRest} {
		s := someShortcuts
		s.Rest = sent
		if got, err := parseShortcuts(s.Append(new(Token).Append(nil))); err != nil || got.Rest != want || got.Confirmed != s.Confirmed {
			t.Errorf("rest %d: %+v, %v", sent, got, err)
		}
	}
}

func TestRepairInBothByteOrders(t *testing.T) {
	want := Repair{someSequencing.Ring, seq.New(16), 1<<40 | 5}
	for foreign, trailer := range map[bool][]byte{false: want.Append(nil), true: swapFields(want.Append(nil), 4, 4, 8, 4, 8)} {
		var got Repair
		if !got.Parse(trailer, foreign) || got != want || got.Parse(trailer[:len(trailer)-1], foreign) {
			t.Errorf("foreign %v: %+v", foreign, got)
		}
	}
}
