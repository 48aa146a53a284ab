package loop

import (
	"container/heap"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// timer is an entry of the heap. It implements [clock.Alarm].
type timer struct {
	heap  *timerHeap
	fn    func()
	at    clock.Instant
	order uint64 // of setting: equal deadlines fire in this order
	index int    // place in the heap, -1 when not set
}

// timerHeap is a binary heap of pending timers. Setting a timer again moves it within the heap.
type timerHeap struct {
	list  []*timer
	order uint64
}

// After calls fn once, d from now.
func (l *Loop) After(d time.Duration, fn func()) clock.Timer {
	t := &timer{heap: &l.heap, fn: fn, index: -1}
	t.Set(l.now.Add(max(d, 0)))
	return t
}

// NewAlarm returns an alarm that is not set. Setting it does not allocate.
func (l *Loop) NewAlarm(fn func()) clock.Alarm {
	return &timer{heap: &l.heap, fn: fn, index: -1}
}

// Set moves the call to the instant at.
func (t *timer) Set(at clock.Instant) {
	if at == clock.Never {
		t.Stop()
		return
	}
	h := t.heap
	t.at = at
	t.order = h.order
	h.order++
	if t.index < 0 {
		heap.Push(h, t)
	} else {
		heap.Fix(h, t.index)
	}
}

// Stop prevents the call if it has not been made yet.
func (t *timer) Stop() {
	if t.index >= 0 {
		heap.Remove(t.heap, t.index)
	}
}

// first returns the earliest deadline.
func (h *timerHeap) first() clock.Instant {
	if len(h.list) == 0 {
		return clock.Never
	}
	return h.list[0].at
}

// expire calls the timers whose deadline is not later than now. Timers that these calls set to an instant that has
// passed wait for the next turn.
func (h *timerHeap) expire(now clock.Instant) {
	limit := h.order
	for len(h.list) > 0 {
		t := h.list[0]
		if t.at > now || t.order >= limit {
			return
		}
		heap.Pop(h)
		t.fn()
	}
}

// Len, Less, Swap, Push and Pop implement [heap.Interface].

func (h *timerHeap) Len() int { return len(h.list) }

func (h *timerHeap) Less(i, j int) bool {
	a, b := h.list[i], h.list[j]
	return a.at < b.at || a.at == b.at && a.order < b.order
}

func (h *timerHeap) Swap(i, j int) {
	h.list[i], h.list[j] = h.list[j], h.list[i]
	h.list[i].index, h.list[j].index = i, j
}

func (h *timerHeap) Push(x any) {
	t := x.(*timer)
	t.index, h.list = len(h.list), append(h.list, t)
}

func (h *timerHeap) Pop() any {
	last := len(h.list) - 1
	t := h.list[last]
	h.list[last], t.index = nil, -1
	h.list = h.list[:last]
	return t
}
