package replica

import "testing"

// loopback is the only member of a group. Its daemon delivers messages before they are safe.
type loopback struct {
	Host
	*Machine
	queue [][]byte
	last  uint64
}

func (l *loopback) Send(msg []byte) { l.queue = append(l.queue, msg) }
func (*loopback) Random() uint64    { return 1 }

func (l *loopback) deliverAll() {
	for ; len(l.queue) > 0; l.queue = l.queue[1:] {
		l.last++
		_ = l.Deliver(l.self, l.last, l.queue[0])
	}
}

// A node that is cut off can still deliver its own barrier.
func TestBarrier(t *testing.T) {
	l, reads := &loopback{}, 0
	l.Machine = New(Member{1, 1}, nil, l)
	read, safe := func() { l.Read(func() { reads++ }) }, func() { l.Safe(l.last) }
	newRing := func() { l.Formed(l.ring + 4); l.Thaw() }
	l.View([]Member{l.self}, nil)
	for _, step := range []struct {
		name   string
		inputs []func()
		want   int
	}{
		{"delivered, but not safe", []func(){newRing, l.deliverAll, safe, read, l.deliverAll}, 0},
		{"later reads need their own barrier", []func(){read, read, safe}, 1},
		{"safe only in the next ring", []func(){l.deliverAll, newRing, l.deliverAll, safe}, 1},
		{"repeated in that ring", []func(){l.deliverAll, safe}, 3},
	} {
		for _, input := range step.inputs {
			input()
		}
		if reads != step.want {
			t.Fatalf("%s: %d reads were served, want %d", step.name, reads, step.want)
		}
	}
}
