package tmr

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

var start = time.Unix(1000, 0)

func after(s int) time.Time { return start.Add(time.Duration(s) * time.Second) }

func must(t *testing.T, err cserr.Error) {
	t.Helper()
	if err != cserr.OK {
		t.Error(err)
	}
}

func expect(t *testing.T, ts *Timers, s int, want ...Expiration) {
	t.Helper()
	if got := ts.Advance(after(s)); !slices.Equal(got, want) {
		t.Errorf("after %d s: %v, want %v", s, got, want)
	}
}

const second = int64(time.Second)

// In 1.1.4 a periodic timer that began at a time of day fired without a pause.
func TestPeriodicAbsolute(t *testing.T) {
	var ts Timers
	id, err := ts.Start(start, Attributes{Absolute, after(10).UnixNano(), 5 * second}, 7)
	must(t, err)
	expect(t, &ts, 9)
	expect(t, &ts, 10, Expiration{id, 7, 1})
	if wait, ok := ts.Next(after(10)); !ok || wait != 5*time.Second {
		t.Errorf("next after %v", wait)
	}
	expect(t, &ts, 14)
	must(t, ts.Skip(id))
	expect(t, &ts, 15)
	expect(t, &ts, 31, Expiration{id, 7, 5}) // 20, 25 and 30
	expect(t, &ts, 35, Expiration{id, 7, 6})
}

// In 1.1.4 a timer that was rescheduled kept its time, one with a duration could not be, and the remaining time was nonsense.
func TestReschedule(t *testing.T) {
	var ts Timers
	id, err := ts.Start(start, Attributes{Duration, 10 * second, 0}, 7)
	must(t, err)
	must(t, ts.Reschedule(after(5), id, Attributes{Duration, 20 * second, 0}))
	if d, err := ts.Remaining(after(6), id); err != cserr.OK || d != 19*time.Second {
		t.Errorf("%v remain, %v", d, err)
	}
	expect(t, &ts, 24)
	expect(t, &ts, 25, Expiration{id, 7, 1})
	if _, ok := ts.Next(after(26)); ok {
		t.Error("a timer that expires once goes on")
	}
	for _, a := range []Attributes{{Duration, second, second}, {Absolute, 5, 0}, {3, 0, 0}, {Duration, -1, 0}} {
		if err := ts.Reschedule(after(26), id, a); err != cserr.InvalidParam {
			t.Errorf("%+v: %v", a, err)
		}
	}
	data, err := ts.Cancel(id)
	if must(t, err); data != 7 {
		t.Error(data)
	}
	if _, err := ts.Cancel(id); err != cserr.NotExist || ts.Skip(id) != cserr.NotExist || ts.Reschedule(start, id, Attributes{}) != cserr.NotExist {
		t.Error("a cancelled timer is there")
	}
}

func TestBound(t *testing.T) {
	var ts Timers
	for range MaxTimers {
		_, err := ts.Start(start, Attributes{Duration, second, 0}, 0)
		must(t, err)
	}
	if _, err := ts.Start(start, Attributes{Duration, second, 0}, 0); err != cserr.NoResources {
		t.Error(err)
	}
	ts.Advance(after(1))
	_, err := ts.Start(start, Attributes{Duration, second, 0}, 0)
	must(t, err)
}
