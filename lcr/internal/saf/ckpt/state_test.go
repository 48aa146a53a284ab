package ckpt

import (
	"bytes"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

var attributes = Attributes{Flags: AllReplicas, Size: 1000, Retention: 50, MaxSections: 3, MaxSectionSize: 100, MaxSectionID: 8}

func client(node uint32) replica.Client { return replica.Client{Node: node, Number: uint64(node) * 10} }

type desk struct {
	t *testing.T
	*State
}

func (d desk) do(by replica.Client, r Request, want cserr.Error) Answer {
	d.t.Helper()
	a, err := ParseAnswer(d.Change(by, r.Append()))
	if err != nil || a.Error != want {
		d.t.Errorf("%+v: %+v %v, want %v", r, a, err, want)
	}
	if text := d.check(); text != "" {
		d.t.Fatalf("%+v: %s", r, text)
	}
	return a
}

func (d desk) open(by replica.Client, name string, a Attributes) uint32 {
	d.t.Helper()
	return d.do(by, Request{Op: Open, Name: []byte(name), Attributes: &a}, cserr.OK).ID
}

// check says what is wrong with the state.
func (s *State) check() string {
	sum := 0
	for _, c := range s.ids {
		sum += c.cost()
		opens := 0
		for _, n := range c.by {
			opens += n
		}
		switch {
		case opens != c.Opens:
			return c.Name + " is open in another number"
		case c.Opens == 0 && c.until < s.due:
			return c.Name + " would live for ever"
		}
		for name, x := range c.Sections {
			if x.Expires < s.due {
				return c.Name + ": " + name + " would live for ever"
			}
		}
	}
	if sum != s.bytes {
		return "the memory is counted wrongly"
	}
	return ""
}

func (d desk) read(by replica.Client, id uint32, section string) string {
	if c := d.Find(id); c != nil && c.by[by] > 0 && c.Sections[section] != nil {
		return string(c.Sections[section].Data)
	}
	return "-"
}

// In 1.1.4 a change of the membership stopped all timers.
func TestTimersOutliveMembershipChange(t *testing.T) {
	d := desk{t, New()}
	a, b := client(1), client(2)
	id := d.open(a, "c", attributes)
	d.do(a, Request{Op: Create, ID: id, Section: []byte("s"), Time: 500, Data: []byte("x")}, cserr.OK)
	d.do(a, Request{Op: Create, ID: id, Section: []byte("t"), Time: Forever, Data: []byte("y")}, cserr.OK)
	other := desk{t, New()}
	saved, _ := d.Save()
	if err := other.Load(saved); err != nil || other.Due() != 500 {
		t.Fatalf("%v; due at %d", err, other.Due())
	}
	other.do(b, Request{Op: Tick, Now: 499}, cserr.OK)
	if other.read(a, id, "s") != "x" {
		t.Error("the section has gone too early")
	}
	other.do(b, Request{Op: Tick, Now: 500}, cserr.OK)
	if other.read(a, id, "s") != "-" || other.read(a, id, "t") != "y" || other.Due() != Forever {
		t.Errorf("the section is still there, or the other one is not; due at %d", other.Due())
	}

	// Nobody knows when a node has died. The retention begins when that is noticed.
	other.Gone(a)
	if other.Due() != 0 {
		t.Errorf("due at %d", other.Due())
	}
	other.do(b, Request{Op: Tick, Now: 1000}, cserr.OK)
	if other.Due() != 1050 {
		t.Errorf("due at %d", other.Due())
	}
	other.do(b, Request{Op: Tick, Now: 1049}, cserr.OK)
	other.do(b, Request{Op: Open, Name: []byte("c")}, cserr.OK)
	other.do(b, Request{Op: Tick, Now: 1050}, cserr.OK)
	other.do(b, Request{Op: Close, ID: id, Now: 2000}, cserr.OK)
	other.do(b, Request{Op: Unlink, Name: []byte("c"), Now: 2050}, cserr.NotExist)
	other.do(b, Request{Op: Open, Name: []byte("c")}, cserr.NotExist)
}

// In 1.1.4 a checkpoint named glob vanished when the membership changed.
func TestAnyNameIsKept(t *testing.T) {
	d, other := desk{t, New()}, desk{t, New()}
	d.open(client(1), "glob", attributes)
	saved, _ := d.Save()
	if err := other.Load(saved); err != nil {
		t.Fatal(err)
	}
	other.do(client(2), Request{Op: Open, Name: []byte("glob")}, cserr.OK)
}

// In 1.1.4 the expiry of an old checkpoint removed a new one with its name.
func TestExpiryHitsItsOwnCheckpoint(t *testing.T) {
	d := desk{t, New()}
	a := client(1)
	old := d.open(a, "c", attributes)
	d.do(a, Request{Op: Unlink, Name: []byte("c")}, cserr.OK)
	now := d.open(a, "c", attributes)
	if old == now {
		t.Fatal("both have one id")
	}
	d.do(a, Request{Op: Retain, ID: old, Time: 9}, cserr.BadOperation)
	d.do(a, Request{Op: Create, ID: old, Section: []byte("s"), Time: Forever, Data: []byte("old")}, cserr.OK)
	d.do(a, Request{Op: Close, ID: old, Now: 10}, cserr.OK)
	d.do(a, Request{Op: Barrier, ID: old}, cserr.NotExist)
	d.do(a, Request{Op: Tick, Now: 1000}, cserr.OK)
	d.do(a, Request{Op: Barrier, ID: now}, cserr.OK)
	d.do(a, Request{Op: Barrier, ID: now + 1}, cserr.NotExist)
}

// 1.1.4 let a section grow without bound, and its daemon died of requests for what was not there.
func TestBounds(t *testing.T) {
	d := desk{t, New()}
	a := client(1)
	id := d.open(a, "c", attributes)
	create := func(name string, want cserr.Error) Answer {
		t.Helper()
		return d.do(a, Request{Op: Create, ID: id, Section: []byte(name), Time: Forever}, want)
	}
	create("s", cserr.OK)
	create("s", cserr.Exist)
	create("too long a name", cserr.InvalidParam)
	if x := create("", cserr.OK); len(x.Section) == 0 {
		t.Error("no id was generated")
	}
	create("t", cserr.OK)
	create("u", cserr.NoSpace)
	s := []byte("s")
	d.do(a, Request{Op: Write, ID: id, Section: s, Offset: 98, Data: []byte("ab")}, cserr.OK)
	if got := d.read(a, id, "s"); got != string(make([]byte, 98))+"ab" {
		t.Errorf("%q", got)
	}
	d.do(a, Request{Op: Write, ID: id, Section: s, Offset: 99, Data: []byte("ab")}, cserr.NoResources)
	d.do(a, Request{Op: Write, ID: id, Section: s, Offset: 1<<64 - 1, Data: []byte("ab")}, cserr.NoResources)
	d.do(a, Request{Op: Overwrite, ID: id, Section: s, Data: make([]byte, 101)}, cserr.InvalidParam)
	d.do(a, Request{Op: Overwrite, ID: id, Section: s, Data: []byte("short")}, cserr.OK)
	d.do(a, Request{Op: Delete, ID: id, Section: []byte("none")}, cserr.NotExist)
	d.do(a, Request{Op: Delete, ID: id}, cserr.InvalidParam)
	d.do(a, Request{Op: Activate, ID: id}, cserr.BadOperation)
	d.do(client(2), Request{Op: Overwrite, ID: id, Section: s}, cserr.NotExist) // has not opened it
	huge := attributes
	huge.MaxSections, huge.MaxSectionSize = 1, 1<<63
	big := d.open(a, "big", huge)
	d.do(a, Request{Op: Write, ID: big, Offset: 1 << 62, Data: []byte("a")}, cserr.NoResources)
	d.do(a, Request{Op: Write, ID: big, Offset: 0, Data: []byte("a")}, cserr.OK)
	d.do(a, Request{Op: Create, ID: big, Section: s}, cserr.Exist)
}

// Two programs that count with the same section must not give out the same number.
func TestSwap(t *testing.T) {
	d := desk{t, New()}
	a, b := client(1), client(2)
	id := d.open(a, "c", attributes)
	d.open(b, "c", attributes)
	swap := func(by replica.Client, section, old, data string, want cserr.Error) {
		t.Helper()
		d.do(by, Request{Op: Swap, ID: id, Section: []byte(section), Old: []byte(old), Data: []byte(data)}, want)
	}
	swap(a, "s", "1", "2", cserr.FailedOperation)
	swap(a, "s", "", "1", cserr.OK)
	swap(b, "s", "", "1", cserr.FailedOperation)
	swap(b, "s", "1", "2", cserr.OK)
	swap(a, "s", "1", "2", cserr.FailedOperation)
	if got := d.read(a, id, "s"); got != "2" {
		t.Errorf("%q", got)
	}
	swap(a, "", "", "1", cserr.NotExist)
	swap(a, "s", "2", string(make([]byte, 101)), cserr.InvalidParam)
}

// 1.1.4 took any combination of flags.
func TestAttributes(t *testing.T) {
	d := desk{t, New()}
	a := client(1)
	d.open(a, "c", attributes)
	try := func(change func(*Attributes), want cserr.Error) {
		t.Helper()
		x := attributes
		change(&x)
		d.do(a, Request{Op: Open, Name: []byte("c"), Attributes: &x}, want)
	}
	try(func(x *Attributes) { x.Flags = AllReplicas | ActiveReplica }, cserr.InvalidParam)
	try(func(x *Attributes) { x.Flags = 16 }, cserr.InvalidParam)
	try(func(x *Attributes) { x.MaxSections = 4 }, cserr.Exist)
	try(func(x *Attributes) { x.Retention = 70 }, cserr.OK)
}

func FuzzChange(f *testing.F) {
	f.Add(Request{Op: Create, ID: 1, Section: []byte("s"), Data: []byte("d"), Time: 7}.Append(), Request{Op: Tick, Now: 8}.Append())
	f.Add(Request{Op: Open, Name: []byte("n"), Attributes: &attributes}.Append(), Request{Op: Write, ID: 1, Section: []byte("s"), Offset: 3}.Append())
	f.Fuzz(func(t *testing.T, a, b []byte) {
		s := New()
		s.Change(client(1), Request{Op: Open, Name: []byte("c"), Attributes: &attributes}.Append())
		for _, c := range [][]byte{a, b, a} {
			s.Change(client(1), c)
		}
		s.Gone(client(1))
		if text := s.check(); text != "" {
			t.Error(text)
		}
		saved, _ := s.Save()
		other := New()
		if err := other.Load(saved); err != nil {
			t.Fatal(err)
		}
		if again, _ := other.Save(); !bytes.Equal(saved, again) || !slices.Equal(s.Ask(nil), other.Ask(nil)) {
			t.Errorf("%x is %x after loading", saved, again)
		}
		_ = other.Load(a)
	})
}
