package msg

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

func client(node uint32) replica.Client { return replica.Client{Node: node, Number: uint64(node)} }

type desk struct {
	t *testing.T
	*State
	told map[replica.Client][]Answer
	text []string
}

func newDesk(t *testing.T) *desk {
	d := &desk{t: t, told: make(map[replica.Client][]Answer)}
	d.State = New(func(to replica.Client, b []byte) {
		a, err := ParseAnswer(b)
		if err != nil {
			t.Fatal(err)
		}
		d.told[to] = append(d.told[to], a)
	}, func(g *Group, queue string, change Change) {
		d.text = append(d.text, fmt.Sprintf("%s%c%s", g.Name, " =+-"[change], queue))
	})
	return d
}

func (d *desk) do(by replica.Client, r Request, want cserr.Error) Answer {
	d.t.Helper()
	a, err := ParseAnswer(d.Change(by, r.Append()))
	if err != nil || a.Error != want {
		d.t.Errorf("%+v: %v %v, want %v", r, a.Error, err, want)
	}
	return a
}

var attributes = Attributes{Sizes: [Priorities]uint64{100, 100, 100, 100}, Retention: 50}

func (d *desk) open(by replica.Client, name string) uint64 {
	d.t.Helper()
	return d.do(by, Request{Op: Open, Name: []byte(name), Attributes: &attributes}, cserr.OK).ID
}

func (d *desk) send(by replica.Client, to, text string, priority uint8, want cserr.Error) {
	d.t.Helper()
	d.do(by, Request{Op: Send, Name: []byte(to), Message: &Message{Data: []byte(text), Priority: priority}}, want)
}

// take takes all messages of a queue.
func (d *desk) take(by replica.Client, id uint64) string {
	d.t.Helper()
	var list []string
	for {
		a := d.do(by, Request{Op: Get, ID: id}, cserr.OK)
		if a.Message == nil {
			return strings.Join(list, " ")
		}
		list = append(list, string(a.Message.Data))
	}
}

// In 1.1.4 a message to an unknown name ended all daemons, and only 32 bytes went into one.
func TestSend(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	d.send(a, "nobody", "x", 0, cserr.NotExist)
	id := d.open(b, "q")
	d.do(a, Request{Op: Open, Name: []byte("q")}, cserr.Busy)
	d.send(a, "q", "late", 3, cserr.OK)
	d.send(a, "q", "urgent", 0, cserr.OK)
	d.send(a, "q", "then", 0, cserr.OK)
	d.send(a, "q", strings.Repeat("x", 91), 0, cserr.QueueFull)
	d.send(a, "q", "x", 4, cserr.InvalidParam)
	if len(d.told[b]) != 3 || d.told[b][0].ID != id {
		t.Errorf("%+v", d.told[b])
	}
	if got := d.take(b, id); got != "urgent then late" {
		t.Errorf("%q", got)
	}
	d.send(a, "q", strings.Repeat("x", 100), 0, cserr.OK)
	d.do(a, Request{Op: Get, ID: id}, cserr.NotExist) // is not his

	m := d.do(b, Request{Op: Get, ID: id}, cserr.OK).Message
	d.send(a, "q", "", 0, cserr.OK)
	d.do(b, Request{Op: Return, ID: id, Message: m}, cserr.OK)
	if got := d.take(b, id); got != strings.Repeat("x", 100)+" " {
		t.Errorf("%q", got)
	}
}

// In 1.1.4 messages were gone when an empty node with a low id came.
func TestQueueOutlivesItsReader(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	d.open(b, "q")
	d.send(a, "q", "kept", 0, cserr.OK)
	d.Gone(b)
	d.send(a, "q", "too", 0, cserr.OK)
	d.do(a, Request{Op: Tick, Now: 1000}, cserr.OK)
	saved, _ := d.Save()
	o := newDesk(t)
	if err := o.Load(saved); err != nil || o.Due() != 1050 {
		t.Fatalf("%v, due at %d", err, o.Due())
	}
	id := o.do(a, Request{Op: Open, Name: []byte("q"), Now: 1049}, cserr.OK).ID
	if got := o.take(a, id); got != "kept too" {
		t.Errorf("%q", got)
	}
	o.do(a, Request{Op: Close, ID: id, Now: 2000}, cserr.OK)
	o.do(a, Request{Op: Open, Name: []byte("q"), Now: 2050}, cserr.NotExist)

	persistent := attributes
	persistent.Persistent = true
	id = o.do(a, Request{Op: Open, Name: []byte("p"), Attributes: &persistent}, cserr.OK).ID
	o.do(a, Request{Op: Retain, ID: id, Time: 7}, cserr.BadOperation)
	o.do(a, Request{Op: Close, ID: id, Now: 1}, cserr.OK)
	o.do(a, Request{Op: Tick, Now: math.MaxInt64 - 1}, cserr.OK)
	o.do(a, Request{Op: Open, Name: []byte("p"), Attributes: &attributes}, cserr.Exist)
	o.do(a, Request{Op: Unlink, Name: []byte("p")}, cserr.OK)
	if len(o.ids) != 0 {
		t.Error("an unlinked queue is still there")
	}
}

// 1.1.4 had one of the four policies.
func TestPolicies(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	ids := map[string]uint64{"a1": d.open(a, "a1"), "a2": d.open(a, "a2"), "b1": d.open(b, "b1")}
	state := func() (s string) {
		for _, name := range []string{"a1", "a2", "b1"} {
			by := a
			if name == "b1" {
				by = b
			}
			s += d.take(by, ids[name]) + "|"
		}
		return s
	}
	for _, x := range []struct {
		policy Policy
		want   string
	}{
		{RoundRobin, "1 4|2 5|3|"},
		{LocalRoundRobin, "1 3 5|2 4||"},
		{LocalBestQueue, "1 3 5|2 4||"},
		{Broadcast, "1 2 3 4 5|1 2 3 4 5|1 2 3 4 5|"},
	} {
		g := []byte("g")
		d.do(a, Request{Op: Create, Name: g, Policy: x.policy}, cserr.OK)
		d.send(a, "g", "x", 0, cserr.QueueNotAvailable)
		for _, q := range []string{"a1", "a2", "b1"} {
			d.do(a, Request{Op: Insert, Name: g, Queue: []byte(q)}, cserr.OK)
		}
		for i := range 5 {
			d.send(a, "g", fmt.Sprint(i+1), 0, cserr.OK)
		}
		if got := state(); got != x.want {
			t.Errorf("policy %d: %s, want %s", x.policy, got, x.want)
		}
		d.do(a, Request{Op: Delete, Name: g}, cserr.OK)
	}
	d.text = nil
	d.do(a, Request{Op: Create, Name: []byte("g"), Policy: 5}, cserr.InvalidParam)
	d.do(a, Request{Op: Create, Name: []byte("g"), Policy: 1}, cserr.OK)
	d.do(a, Request{Op: Create, Name: []byte("g"), Policy: 1}, cserr.Exist)
	d.do(a, Request{Op: Insert, Name: []byte("g"), Queue: []byte("a1")}, cserr.OK)
	d.do(a, Request{Op: Insert, Name: []byte("g"), Queue: []byte("a1")}, cserr.Exist)
	d.do(a, Request{Op: Unlink, Name: []byte("a1")}, cserr.OK)
	d.do(a, Request{Op: Remove, Name: []byte("g"), Queue: []byte("a1")}, cserr.NotExist)
	d.do(a, Request{Op: Delete, Name: []byte("g")}, cserr.OK)
	if want := []string{"g+a1", "g-a1", "g "}; !slices.Equal(d.text, want) {
		t.Errorf("%q, want %q", d.text, want)
	}
}

// In 1.1.4 a reply had only the data of what was sent, and one that crossed a timeout ended the daemons.
func TestReply(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	id := d.open(b, "q")
	ask := func() uint64 {
		t.Helper()
		return d.do(a, Request{Op: Send, Name: []byte("q"), WantsReply: true, Time: 5, Message: &Message{Data: []byte("?")}}, cserr.OK).ID
	}
	sender := ask()
	if m := d.do(b, Request{Op: Get, ID: id}, cserr.OK).Message; m.ReplyTo != sender {
		t.Errorf("reply to %d, not %d", m.ReplyTo, sender)
	}
	short := ask()
	d.do(b, Request{Op: Reply, ID: short, Message: &Message{Data: []byte("too long")}}, cserr.NoSpace)
	if got := d.told[a]; len(got) != 1 || got[0].ID != short || got[0].Error != cserr.NoSpace {
		t.Errorf("%+v", got)
	}
	delete(d.told, a)
	d.do(b, Request{Op: Reply, ID: sender, Message: &Message{Type: 7, Sender: []byte("me"), Data: []byte("!")}}, cserr.OK)
	if got := d.told[a]; len(got) != 1 || got[0].ID != sender || got[0].Message.Type != 7 || string(got[0].Message.Sender) != "me" {
		t.Errorf("%+v", got)
	}
	d.do(b, Request{Op: Reply, ID: sender, Message: &Message{}}, cserr.NotExist)
	late := ask()
	d.do(b, Request{Op: Forget, ID: late}, cserr.NotExist)
	d.do(a, Request{Op: Forget, ID: late}, cserr.OK)
	d.do(b, Request{Op: Reply, ID: late, Message: &Message{}}, cserr.NotExist)
	gone := ask()
	d.Gone(a)
	d.do(b, Request{Op: Reply, ID: gone, Message: &Message{}}, cserr.NotExist)
}

func FuzzChange(f *testing.F) {
	f.Add(Request{Op: Send, Name: []byte("q"), Message: &Message{Data: []byte("x")}}.Append(), Request{Op: Get, ID: 1}.Append())
	f.Add(Request{Op: Create, Name: []byte("g"), Policy: 2}.Append(), Request{Op: Insert, Name: []byte("g"), Queue: []byte("q")}.Append())
	f.Fuzz(func(t *testing.T, a, b []byte) {
		s := New(nil, nil)
		s.Change(client(1), Request{Op: Open, Name: []byte("q"), Attributes: &attributes}.Append())
		for _, c := range [][]byte{a, b, a} {
			s.Change(client(1), c)
		}
		saved, _ := s.Save()
		other := New(nil, nil)
		if err := other.Load(saved); err != nil {
			t.Fatal(err)
		}
		if again, _ := other.Save(); !slices.Equal(saved, again) {
			t.Errorf("%x is %x after loading", saved, again)
		}
		_ = other.Load(a)
	})
}
