package msg

import (
	"fmt"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// BenchmarkScale reports the time per message to fill a queue, transfer it and drain it. That must not grow with the backlog.
func BenchmarkScale(b *testing.B) {
	for _, n := range []int{MaxQueue / 16, MaxQueue} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				fillAndDrain(b, n)
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*n), "ns/message")
		})
	}
}

func fillAndDrain(b *testing.B, n int) {
	s, name := New(nil, nil), []byte("q")
	s.Protocol = func() int { return 2 }
	id := s.apply(client(1), Request{Op: Open, Name: name, Attributes: &Attributes{Sizes: [Priorities]uint64{MaxArea, MaxArea, MaxArea, MaxArea}}}).ID
	for i := range n {
		if a := s.apply(client(2), Request{Op: Send, Name: name, Message: &Message{Priority: uint8(i % Priorities), Data: name}}); a.Error != cserr.OK {
			b.Fatal(a.Error)
		}
	}
	if err := s.Restore(s.freeze()); err != nil {
		b.Fatal(err)
	}
	for i := range n {
		m := s.apply(client(1), Request{Op: Peek, ID: id, Time: NewReceipt(uint64(i))}).Message
		s.apply(client(1), Request{Op: Acknowledge, ID: id, Time: int64(m.Receipt())})
	}
	if left := s.Opened(id).Len(); left != 0 {
		b.Fatalf("%d messages are left", left)
	}
}
