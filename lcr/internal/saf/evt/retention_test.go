package evt

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// The indexes agree with a plain map of the retained events.
func TestRetentionAgainstModel(t *testing.T) {
	random, s := rand.New(rand.NewPCG(1, 2)), New(nil)
	channel := do(t, s, client(1), Request{Op: Open, Name: []byte("c"), Create: true}, cserr.OK)
	model := map[uint64]int64{} // end of the retention by ID
	for now := int64(1); now < 3000; now++ {
		switch ids := slices.Sorted(maps.Keys(model)); random.IntN(5) {
		case 0:
			do(t, s, client(1), Request{Op: Tick, Now: now}, cserr.OK)
			maps.DeleteFunc(model, func(_ uint64, until int64) bool { return until <= now })
			if want := slices.Min(append(slices.Collect(maps.Values(model)), math.MaxInt64)); s.Due() != want {
				t.Fatalf("time %d: due at %d, want %d", now, s.Due(), want)
			}
		case 1, 2:
			if len(ids) > 0 {
				id := ids[random.IntN(len(ids))]
				do(t, s, client(1), Request{Op: Clear, ID: id}, cserr.OK)
				do(t, s, client(1), Request{Op: Clear, ID: id}, cserr.NotExist)
				delete(model, id)
			}
		default:
			retention := 1 + random.Int64N(200)
			model[do(t, s, client(1), Request{Op: Publish, ID: channel, Event: event("x", retention), Now: now}, cserr.OK)] = now + retention
		}
		var got []uint64
		for _, e := range s.Kept(channel) {
			got = append(got, e.ID)
		}
		if want := slices.Sorted(maps.Keys(model)); !slices.Equal(got, want) || len(s.expiry) > 2*len(want) {
			t.Fatalf("time %d: %v are kept and %d in the heap, want %v", now, got, len(s.expiry), want)
		}
	}
}

// BenchmarkScale reports the time per event or channel, which must not grow with their number.
func BenchmarkScale(b *testing.B) {
	for _, n := range []int{MaxChannels / 16, MaxChannels} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				scale(b, n)
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*n), "ns/item")
		})
	}
}

// scale opens n channels, each for another client, and retains 2n events on one. Then it removes them one at a time.
func scale(b *testing.B, n int) {
	var box *Mailbox
	s := New(func(channel uint64, e *Event) { box.Deliver(channel, e) })
	box = NewMailbox(s.Kept)
	var channel uint64
	for i := range n {
		channel = s.apply(client(uint32(i)), Request{Op: Open, Name: fmt.Append(nil, i), Create: true}).ID
		box.Open(uint64(i), channel)
		_ = box.Subscribe(uint64(i), 1, all)
	}
	by, ids := client(uint32(n-1)), make([]uint64, 2*n)
	for i := range ids {
		ids[i] = s.apply(by, Request{Op: Publish, ID: channel, Event: &Event{Retention: int64(i + 1)}}).ID
		box.Take()
	}
	saved, err := s.Save()
	if err == nil {
		err = s.Load(saved)
	}
	for i := range n {
		s.apply(by, Request{Op: Clear, ID: ids[2*n-1-i]})
		s.apply(by, Request{Op: Tick, Now: int64(i + 1)})
		s.Gone(client(uint32(i)))
	}
	if err != nil || s.bytes != 0 {
		b.Fatalf("%d bytes are left: %v", s.bytes, err)
	}
}
