package evt

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

func client(node uint32) replica.Client { return replica.Client{Node: node, Number: uint64(node)} }

func do(t *testing.T, s *State, by replica.Client, r Request, want cserr.Error) uint64 {
	t.Helper()
	a, err := ParseAnswer(s.Change(by, r.Append()))
	if err != nil || a.Error != want {
		t.Errorf("%+v: %v %v, want %v", r, a.Error, err, want)
	}
	return a.ID
}

// drain takes all events, as their data.
func drain(m *Mailbox) (list []string) {
	for {
		d, ok := m.Take()
		if !ok {
			return list
		}
		list = append(list, fmt.Sprintf("%d:%s", d.Subscription, d.Event.Data))
	}
}

func event(data string, retention int64) *Event {
	return &Event{Retention: retention, Priority: 3, Patterns: [][]byte{[]byte("kind")}, Data: []byte(data)}
}

var all = []Filter{{Kind: PassAll}}

// In 1.1.4 an unsubscribed program still got queued events, the list of those who had seen a kept event overflowed, and
// events on their way to an unlinked channel were lost.
func TestDelivery(t *testing.T) {
	var m *Mailbox
	s := New(func(channel uint64, e *Event) { m.Deliver(channel, e) })
	m = NewMailbox(s.Kept)
	a := client(1)
	c := do(t, s, a, Request{Op: Open, Name: []byte("c"), Create: true}, cserr.OK)
	for open := range uint64(20) {
		m.Open(open, c)
	}
	kept := do(t, s, a, Request{Op: Publish, ID: c, Event: event("kept", 100), Now: 10}, cserr.OK)
	for open := range uint64(20) {
		if err := m.Subscribe(open, 7, all); err != cserr.OK {
			t.Fatal(err)
		}
	}
	if got := drain(m); len(got) != 20 || got[0] != "7:kept" {
		t.Errorf("%q", got)
	}
	if m.Subscribe(0, 7, all) != cserr.Exist || m.Subscribe(0, 3, all) != cserr.OK || len(drain(m)) != 0 {
		t.Error("a kept event came twice")
	}
	for open := range uint64(19) {
		m.Close(open + 1)
	}
	do(t, s, a, Request{Op: Unlink, Name: []byte("c")}, cserr.OK)
	do(t, s, a, Request{Op: Publish, ID: c, Event: event("late", 100)}, cserr.OK)
	if m.Unsubscribe(0, 3) != cserr.OK || m.Len() != 0 {
		t.Error("an event waits for a subscription that has ended")
	}
	do(t, s, a, Request{Op: Publish, ID: c, Event: event("later", 0)}, cserr.OK)
	if got := drain(m); !slices.Equal(got, []string{"7:later"}) {
		t.Errorf("%q", got)
	}
	do(t, s, a, Request{Op: Clear, ID: kept}, cserr.NotExist) // went with the name
	do(t, s, a, Request{Op: Close, ID: c}, cserr.OK)
	if len(s.ids) != 0 || s.bytes != 0 {
		t.Error("the channel is still there")
	}
}

// In 1.1.4 the time that remained shrank twice at a membership change, and channels of dead nodes stayed for ever.
func TestKeptEvents(t *testing.T) {
	s := New(nil)
	a, b := client(1), client(2)
	c := do(t, s, a, Request{Op: Open, Name: []byte("c"), Create: true}, cserr.OK)
	do(t, s, a, Request{Op: Publish, ID: c, Event: event("short", 50), Now: 100}, cserr.OK)
	do(t, s, a, Request{Op: Publish, ID: c, Event: event("for ever", math.MaxInt64), Now: 100}, cserr.OK)
	for range 2 {
		saved, _ := s.Save()
		s = New(nil)
		if err := s.Load(saved); err != nil || s.Due() != 150 {
			t.Fatalf("%v, due at %d", err, s.Due())
		}
	}
	do(t, s, b, Request{Op: Tick, Now: 149}, cserr.OK)
	if len(s.Kept(c)) != 2 {
		t.Error("an event has gone too early")
	}
	do(t, s, b, Request{Op: Tick, Now: 150}, cserr.OK)
	if k := s.Kept(c); len(k) != 1 || string(k[0].Data) != "for ever" {
		t.Errorf("%d are kept", len(k))
	}
	do(t, s, b, Request{Op: Unlink, Name: []byte("c")}, cserr.OK)
	s.Gone(a)
	if len(s.ids) != 0 || s.bytes != 0 {
		t.Error("the channel of a dead node is still there")
	}
	do(t, s, b, Request{Op: Publish, ID: c, Event: event("", 0)}, cserr.NotExist)
	do(t, s, b, Request{Op: Open, Name: []byte("c")}, cserr.NotExist)
}

func TestMatch(t *testing.T) {
	e := &Event{Patterns: [][]byte{[]byte("disk\x00full"), []byte("b")}}
	for _, x := range []struct {
		filters []Filter
		want    bool
	}{
		{nil, true},
		{[]Filter{{Prefix, []byte("disk")}}, true},
		{[]Filter{{Prefix, []byte("disk\x00f")}, {Exact, []byte("b")}}, true},
		{[]Filter{{Exact, []byte("disk")}}, false}, // 1.1.4 compared up to a NUL
		{[]Filter{{Suffix, []byte("full")}, {Exact, []byte("c")}}, false},
		{[]Filter{{PassAll, nil}, {PassAll, nil}, {Exact, []byte("no partner")}}, true},
		{[]Filter{{9, nil}}, false},
	} {
		if got := Match(x.filters, e); got != x.want {
			t.Errorf("%v: %v", x.filters, got)
		}
	}
}

func TestFullQueue(t *testing.T) {
	var q Queue
	add := func(priority uint8, data string) {
		q.Add(Delivery{Event: &Event{ID: 2000, Priority: priority, Data: []byte(data)}})
	}
	for range QueueSize {
		add(2, "old")
	}
	add(2, "dropped")
	add(0, "urgent")
	if q.Len() != QueueSize {
		t.Errorf("%d events", q.Len())
	}
	var order []string
	for {
		d, ok := q.Take()
		if !ok {
			break
		}
		if d.Event == Lost {
			order = append(order, fmt.Sprintf("lost at %d", q.Len()))
		} else if string(d.Event.Data) != "old" {
			order = append(order, string(d.Event.Data))
		}
	}
	if want := []string{"urgent", fmt.Sprintf("lost at %d", QueueResume)}; !slices.Equal(order, want) {
		t.Errorf("%q, want %q", order, want)
	}
}

func TestAppendAround(t *testing.T) {
	data := bytes.Repeat([]byte("data"), 100)
	r := Request{Op: Publish, ID: 7, Now: 8, Event: &Event{Publisher: []byte("me"), Priority: 2, Patterns: [][]byte{[]byte("p")}}}
	for _, before := range []int{0, 5, 500} {
		b := append(make([]byte, before), data...)
		r.Event.Data = b[before:]
		want := r.Append()
		if got := r.AppendAround(b); !bytes.Equal(got, want) {
			t.Errorf("with room for %d bytes:\n%x\n%x", before, got, want)
		}
	}
}

func FuzzChange(f *testing.F) {
	f.Add(Request{Op: Publish, ID: reserved + 1, Event: event("x", 5)}.Append(), Request{Op: Unlink, Name: []byte("c")}.Append())
	f.Fuzz(func(t *testing.T, a, b []byte) {
		s := New(nil)
		s.Change(client(1), Request{Op: Open, Name: []byte("c"), Create: true}.Append())
		for _, c := range [][]byte{a, b, a} {
			s.Change(client(1), c)
		}
		saved, _ := s.Save()
		other := New(nil)
		if err := other.Load(saved); err != nil {
			t.Fatal(err)
		}
		if again, _ := other.Save(); !slices.Equal(saved, again) {
			t.Errorf("%x is %x after loading", saved, again)
		}
		_ = other.Load(a)
	})
}
