package evt

import (
	"slices"
	"testing"
)

// twoChannels returns a mailbox with subscription 1 on channel 10 and subscription 2 on channel 20.
func twoChannels() *Mailbox {
	m := NewMailbox(func(uint64) []*Event { return nil })
	for i := uint64(1); i <= 2; i++ {
		m.Open(i, 10*i)
		_ = m.Subscribe(i, i, all)
	}
	return m
}

func TestGapReachesEverySubscriptionOnce(t *testing.T) {
	m := twoChannels()
	m.Open(3, 30) // without subscriptions
	m.Gap()
	m.Gap()
	m.Deliver(10, event("after", 0))
	if got, want := drain(m), []string{"1:", "2:", "1:after"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// notices takes all events, and returns the subscriptions that got Lost.
func notices(m *Mailbox) (subscriptions []uint64) {
	for d, ok := m.Take(); ok; d, ok = m.Take() {
		if d.Event.ID == Lost.ID {
			subscriptions = append(subscriptions, d.Subscription)
		}
	}
	return subscriptions
}

func TestLossInFullMailbox(t *testing.T) {
	for _, test := range []struct {
		name string
		then func(*Mailbox)
		want []uint64
	}{
		{"overflow", func(m *Mailbox) { m.Deliver(20, event("dropped", 0)) }, []uint64{2}},
		{"displaced", func(m *Mailbox) { m.Deliver(20, &Event{Priority: 0}) }, []uint64{1}},
		{"gap", (*Mailbox).Gap, []uint64{1, 2}},
		{"emptied after the overflow", func(m *Mailbox) {
			m.Deliver(20, event("dropped", 0))
			if m.Unsubscribe(1, 1).Err() != nil || m.Len() != 1 {
				t.Errorf("%d events wait, want the notice", m.Len())
			}
		}, []uint64{2}},
		{"the loser has unsubscribed", func(m *Mailbox) {
			m.Deliver(20, event("dropped", 0))
			_ = m.Unsubscribe(2, 2)
		}, nil},
		{"handed over by release 06049e7", func(m *Mailbox) { m.lost = true }, []uint64{1}},
	} {
		m := twoChannels()
		for range QueueSize {
			m.Deliver(10, event("backlog", 0))
		}
		test.then(m)
		if got := notices(m); !slices.Equal(got, test.want) {
			t.Errorf("%s: subscriptions %v are told, want %v", test.name, got, test.want)
		}
	}
}
