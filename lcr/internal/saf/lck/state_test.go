package lck

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// desk is a state with clients on several nodes, and what they have been told.
type desk struct {
	t *testing.T
	*State
	told map[replica.Client][]Event
}

func newDesk(t *testing.T) *desk {
	d := &desk{t: t, told: make(map[replica.Client][]Event)}
	d.State = New(func(to replica.Client, b []byte) {
		e, err := ParseEvent(b)
		if err != nil {
			t.Fatal(err)
		}
		d.told[to] = append(d.told[to], e)
	})
	return d
}

func client(node uint32) replica.Client { return replica.Client{Node: node, Number: uint64(node) * 10} }

func (d *desk) do(by replica.Client, r Request) Answer {
	d.t.Helper()
	a, err := ParseAnswer(d.Change(by, r.Append()))
	if err != nil {
		d.t.Fatal(err)
	}
	if err := d.check(); err != "" {
		d.t.Fatal(err)
	}
	return a
}

func (d *desk) open(by replica.Client) uint64 {
	d.t.Helper()
	a := d.do(by, Request{Op: Open, Name: []byte("printer"), Create: true})
	if a.Error != cserr.OK {
		d.t.Fatal(a)
	}
	return a.ID
}

// lock asks for a lock, and wants a status.
func (d *desk) lock(by replica.Client, o uint64, m Mode, f Flags, want Status) uint64 {
	d.t.Helper()
	a := d.do(by, Request{Op: Lock, ID: o, Mode: m, Flags: f, Signal: 77})
	if a.Error != cserr.OK || a.Status != want {
		d.t.Fatalf("%+v, want status %d", a, want)
	}
	return a.ID
}

func (d *desk) expect(to replica.Client, want ...Event) {
	d.t.Helper()
	if got := d.told[to]; !slices.Equal(got, want) {
		d.t.Errorf("%v is told %+v, want %+v", to, got, want)
	}
	delete(d.told, to)
}

// check says what is wrong with the state.
func (s *State) check() string {
	for name, r := range s.resources {
		held, exclusive := 0, 0
		for _, l := range r.locks {
			if l.granted {
				if held++; l.mode == Exclusive {
					exclusive++
				}
			} else if len(inTheWay(l, r.locks)) == 0 {
				return name + ": a lock waits for nobody"
			}
		}
		if exclusive > 0 && held > 1 {
			return name + ": an exclusive lock is not alone"
		}
	}
	return ""
}

// In 1.1.4 the lock of a crashed node was held for ever.
func TestCrashedNodeReleases(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	d.lock(a, d.open(a), Exclusive, 0, Granted)
	id := d.lock(b, d.open(b), Exclusive, 0, Waiting)
	d.Gone(a)
	d.expect(b, Event{Lock: id, Error: cserr.OK, Status: Granted})
}

// In 1.1.4 a purge did not free the lock of a crashed node, and a program that ended with a resource open took the daemon
// with it.
func TestOrphanStaysUntilPurge(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	d.lock(a, d.open(a), Exclusive, Orphan, Granted)
	ob := d.open(b)
	waits := d.lock(b, ob, Shared, Orphan, Waiting)
	d.Gone(a)
	d.expect(b, Event{Lock: waits, Error: cserr.OK, Status: Orphaned})
	d.lock(b, ob, Exclusive, Orphan, Orphaned)
	d.lock(b, ob, Exclusive, NoQueue, NotQueued)
	silent := d.lock(b, ob, Shared, 0, Waiting)
	if x := d.do(b, Request{Op: Purge, ID: ob}); x.Error != cserr.OK {
		t.Error(x)
	}
	d.expect(b, Event{Lock: silent, Error: cserr.OK, Status: Granted})
	if x := d.do(b, Request{Op: Close, ID: ob}); x.Error != cserr.OK || len(d.resources) != 0 {
		t.Errorf("%+v; %d resources are left", x, len(d.resources))
	}
}

// In 1.1.4 readers let no writer in.
func TestWriterDoesNotStarve(t *testing.T) {
	d := newDesk(t)
	a, b, c := client(1), client(2), client(3)
	oa := d.open(a)
	first := d.lock(a, oa, Shared, 0, Granted)
	writer := d.lock(b, d.open(b), Exclusive, 0, Waiting)
	reader := d.lock(c, d.open(c), Shared, 0, Waiting)
	d.expect(a, Event{Lock: first, InTheWay: true, Signal: 77, Held: Shared, Requested: Exclusive})
	again := d.lock(a, oa, Shared, 0, Granted) // would wait for itself
	d.do(a, Request{Op: Unlock, ID: first})
	d.expect(b)
	d.do(a, Request{Op: Unlock, ID: again})
	d.expect(b, Event{Lock: writer, Error: cserr.OK, Status: Granted})
	d.expect(c)
	d.do(b, Request{Op: Unlock, ID: writer})
	d.expect(c, Event{Lock: reader, Error: cserr.OK, Status: Granted})
}

// In 1.1.4 a timeout and a grant that crossed each other ended all daemons.
func TestGrantCrossesTimeout(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	held := d.lock(a, d.open(a), Exclusive, 0, Granted)
	ob := d.open(b)
	waits := d.lock(b, ob, Exclusive, 0, Waiting)
	d.do(a, Request{Op: Unlock, ID: held})
	if x := d.do(b, Request{Op: Expire, ID: waits}); x.Error != cserr.NotExist {
		t.Errorf("a lock that is held expires: %+v", x)
	}
	d.expect(b, Event{Lock: waits, Error: cserr.OK, Status: Granted})
	d.expect(a, Event{Lock: held, InTheWay: true, Signal: 77, Held: Exclusive, Requested: Exclusive})
	late := d.lock(a, d.open(a), Exclusive, 0, Waiting)
	d.do(a, Request{Op: Expire, ID: late})
	d.do(b, Request{Op: Unlock, ID: waits})
	d.expect(a, Event{Lock: late, Error: cserr.Timeout})
}

// 1.1.4 counted locks wrongly after timeouts and refusals.
func TestLimit(t *testing.T) {
	d := newDesk(t)
	a := client(1)
	o := d.open(a)
	for range 2 {
		var ids []uint64
		for range MaxLocks {
			ids = append(ids, d.State.apply(a, Request{Op: Lock, ID: o, Mode: Shared}).ID)
		}
		if x := d.do(a, Request{Op: Lock, ID: o, Mode: Shared}); x.Error != cserr.NoResources {
			t.Fatalf("one more than allowed: %+v", x)
		}
		for _, id := range ids {
			d.State.apply(a, Request{Op: Unlock, ID: id})
		}
		x := d.lock(a, o, Exclusive, 0, Granted)
		d.lock(client(2), d.open(client(2)), Shared, NoQueue, NotQueued)
		d.do(a, Request{Op: Unlock, ID: x})
	}
}

// 1.1.4 never reported a deadlock, and gave a program the same exclusive lock twice.
func TestDeadlock(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	other := func(by replica.Client) uint64 {
		return d.do(by, Request{Op: Open, Name: []byte("scanner"), Create: true}).ID
	}
	oa, ob := d.open(a), d.open(b)
	d.lock(a, oa, Exclusive, 0, Granted)
	d.lock(a, oa, Exclusive, 0, DuplicateEX)
	d.lock(b, other(b), Exclusive, 0, Granted)
	d.lock(b, ob, Shared, 0, Waiting)
	waits := d.lock(a, other(a), Shared, 0, Waiting)
	delete(d.told, a)
	d.do(a, Request{Op: Expire, ID: waits})
	d.expect(a, Event{Lock: waits, Error: cserr.OK, Status: Deadlock})
}

// Nobody touches what another client has.
func TestForeignIDs(t *testing.T) {
	d := newDesk(t)
	a, b := client(1), client(2)
	o := d.open(a)
	l := d.lock(a, o, Exclusive, 0, Granted)
	for _, r := range []Request{{Op: Close, ID: o}, {Op: Lock, ID: o, Mode: Shared}, {Op: Purge, ID: o}, {Op: Unlock, ID: l}, {Op: Expire, ID: l}} {
		if x := d.do(b, r); x.Error != cserr.NotExist {
			t.Errorf("%+v: %+v", r, x)
		}
	}
	if x := d.do(a, Request{Op: Lock, ID: o, Mode: 9}); x.Error != cserr.InvalidParam {
		t.Error(x)
	}
	if x := d.do(a, Request{Op: Lock, ID: o, Mode: Shared, Flags: 8}); x.Error != cserr.BadFlags {
		t.Error(x)
	}
	if x := d.do(b, Request{Op: Open, Name: []byte("unknown")}); x.Error != cserr.NotExist {
		t.Error(x)
	}
}

func FuzzChange(f *testing.F) {
	f.Add(Request{Op: Open, Name: []byte("r"), Create: true}.Append(), Request{Op: Lock, ID: 1, Mode: Exclusive}.Append())
	f.Add(Request{Op: Close, ID: 1}.Append(), Request{Op: Expire, ID: 2}.Append())
	f.Fuzz(func(t *testing.T, a, b []byte) {
		s := New(nil)
		s.Change(client(1), Request{Op: Open, Name: []byte("r"), Create: true}.Append())
		for _, c := range [][]byte{a, b, a} {
			s.Change(client(1), c)
			s.Change(client(2), c)
		}
		saved, _ := s.Save()
		other := New(nil)
		if err := other.Load(saved); err != nil {
			t.Fatal(err)
		}
		if again, _ := other.Save(); !slices.Equal(saved, again) || s.check() != "" {
			t.Errorf("%x is %x after loading; %s", saved, again, s.check())
		}
		_ = other.Load(a)
	})
}
