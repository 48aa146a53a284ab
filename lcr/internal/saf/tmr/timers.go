package tmr

import (
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Kind says what the first expiration of a timer means.
type Kind uint32

// The values of SaTmrTimerTypeT.
const (
	Absolute Kind = 1 // ns since 1970
	Duration Kind = 2 // ns from now
)

// Attributes of a timer.
type Attributes struct {
	Kind   Kind  `handover:"Kind"`
	First  int64 `handover:"First"`
	Period int64 `handover:"Period"` // ns; 0: it expires once
}

// MaxTimers is how many a client has. A timer that has expired for good counts until it is cancelled, or its place is needed.
const MaxTimers = ipcmsg.MaxTimers

// Expiration tells a client that a timer has expired.
type Expiration struct {
	ID, Data, Count uint64
}

// Timers are those of a client. The zero value has none.
type Timers struct {
	all  map[uint64]*timer `handover:"all"`
	last uint64            `handover:"last"`
}

type timer struct {
	Attributes `handover:"Attributes"`
	data       uint64    `handover:"data"`
	count      uint64    `handover:"count"`
	skip       int       `handover:"skip"`
	next       time.Time `handover:"next"`
	over       bool      `handover:"over"`
}

func (a Attributes) valid() bool {
	return (a.Kind == Absolute || a.Kind == Duration) && a.First >= 0 && a.Period >= 0
}

func (a Attributes) first(now time.Time) time.Time {
	if a.Kind == Absolute {
		return time.Unix(0, a.First)
	}
	return now.Add(time.Duration(a.First))
}

// Start starts a timer. data comes back with each expiration.
func (t *Timers) Start(now time.Time, a Attributes, data uint64) (id uint64, err cserr.Error) {
	if !a.valid() {
		return 0, cserr.InvalidParam
	}
	if t.all == nil {
		t.all = make(map[uint64]*timer)
	}
	if len(t.all) >= MaxTimers {
		maps.DeleteFunc(t.all, func(_ uint64, x *timer) bool { return x.over })
	}
	if len(t.all) >= MaxTimers {
		return 0, cserr.NoResources
	}
	t.last++
	t.all[t.last] = &timer{Attributes: a, data: data, next: a.first(now)}
	return t.last, cserr.OK
}

// Reschedule starts a timer anew. One that expires once cannot become a periodic one, or the other way round.
func (t *Timers) Reschedule(now time.Time, id uint64, a Attributes) cserr.Error {
	x := t.all[id]
	if x == nil {
		return cserr.NotExist
	}
	if !a.valid() || (a.Period == 0) != (x.Period == 0) || a.Kind == Absolute && a.first(now).Before(now) {
		return cserr.InvalidParam
	}
	x.Attributes, x.next, x.over = a, a.first(now), false
	return cserr.OK
}

// Cancel ends a timer, and returns its data.
func (t *Timers) Cancel(id uint64) (data uint64, err cserr.Error) {
	x := t.all[id]
	if x == nil {
		return 0, cserr.NotExist
	}
	delete(t.all, id)
	return x.data, cserr.OK
}

// Skip has a periodic timer expire once without telling. The expiration counts.
func (t *Timers) Skip(id uint64) cserr.Error {
	x := t.all[id]
	if x == nil || x.Period == 0 {
		return cserr.NotExist
	}
	x.skip++
	return cserr.OK
}

// Remaining is the time until a timer expires.
func (t *Timers) Remaining(now time.Time, id uint64) (time.Duration, cserr.Error) {
	x := t.all[id]
	if x == nil {
		return 0, cserr.NotExist
	}
	return max(x.next.Sub(now), 0), cserr.OK
}

// Get returns the attributes of a timer.
func (t *Timers) Get(id uint64) (Attributes, cserr.Error) {
	x := t.all[id]
	if x == nil {
		return Attributes{}, cserr.NotExist
	}
	return x.Attributes, cserr.OK
}

// Next is the time until the next expiration. ok is false without timers.
func (t *Timers) Next(now time.Time) (wait time.Duration, ok bool) {
	for _, x := range t.all {
		if d := x.next.Sub(now); !x.over && (!ok || d < wait) {
			wait, ok = d, true
		}
	}
	return max(wait, 0), ok
}

// Advance returns what has expired. A timer that is late by several periods expires once, and counts all of them.
func (t *Timers) Advance(now time.Time) (list []Expiration) {
	for _, id := range slices.Sorted(maps.Keys(t.all)) {
		x := t.all[id]
		if x.over || x.next.After(now) {
			continue
		}
		if x.count++; x.Period == 0 {
			x.over = true
		} else {
			late := now.Sub(x.next) / time.Duration(x.Period)
			x.count += uint64(late)
			x.next = x.next.Add((late + 1) * time.Duration(x.Period))
		}
		if x.skip > 0 {
			x.skip--
			continue
		}
		list = append(list, Expiration{id, x.data, x.count})
	}
	return list
}
