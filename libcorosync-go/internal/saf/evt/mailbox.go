package evt

import (
	"maps"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Mailbox is what a client has subscribed to, and the events that wait for it. Use NewMailbox.
type Mailbox struct {
	Queue `handover:"Queue"`
	kept  func(channel uint64) []*Event
	opens map[uint64]*opened `handover:"opens"`
}

// opened is a channel that the client has open. It may be open several times, each with subscriptions of its own.
type opened struct {
	channel       uint64              `handover:"channel"`
	subscriptions map[uint64][]Filter `handover:"subscriptions"`
	seen          map[uint64]bool     `handover:"seen"` // events that are kept, and that this one has had
}

// NewMailbox returns a mailbox without subscriptions. kept returns the events of a channel that are kept.
func NewMailbox(kept func(channel uint64) []*Event) *Mailbox {
	return &Mailbox{kept: kept, opens: make(map[uint64]*opened)}
}

// Open notes that the client has opened a channel, under a number of its own.
func (m *Mailbox) Open(open, channel uint64) {
	m.opens[open] = &opened{channel, make(map[uint64][]Filter), make(map[uint64]bool)}
}

// Close ends the subscriptions of what was opened.
func (m *Mailbox) Close(open uint64) {
	delete(m.opens, open)
	m.Drop(func(d Delivery) bool { return d.Open == open })
}

// Subscribe adds a subscription. It gets the events that are kept.
func (m *Mailbox) Subscribe(open, subscription uint64, filters []Filter) cserr.Error {
	o := m.opens[open]
	if o == nil {
		return cserr.BadHandle
	}
	if _, ok := o.subscriptions[subscription]; ok {
		return cserr.Exist
	}
	o.subscriptions[subscription] = filters
	m.renew(open, o)
	return cserr.OK
}

// Unsubscribe ends a subscription, and drops its events.
func (m *Mailbox) Unsubscribe(open, subscription uint64) cserr.Error {
	o := m.opens[open]
	if o == nil {
		return cserr.BadHandle
	}
	if _, ok := o.subscriptions[subscription]; !ok {
		return cserr.NotExist
	}
	delete(o.subscriptions, subscription)
	m.Drop(func(d Delivery) bool { return d.Open == open && d.Subscription == subscription })
	return cserr.OK
}

// Renew looks for events that are kept and have not come yet. It is called when this node has got the state from another one.
func (m *Mailbox) Renew() {
	for _, id := range slices.Sorted(maps.Keys(m.opens)) {
		m.renew(id, m.opens[id])
	}
}

func (m *Mailbox) renew(id uint64, o *opened) {
	list := m.kept(o.channel)
	still := make(map[uint64]bool, len(o.seen))
	for _, e := range list {
		if o.seen[e.ID] {
			still[e.ID] = true
		}
	}
	o.seen = still
	for _, e := range list {
		m.deliver(id, o, e)
	}
}

// Deliver takes an event that was published.
func (m *Mailbox) Deliver(channel uint64, e *Event) {
	for _, id := range slices.Sorted(maps.Keys(m.opens)) {
		if o := m.opens[id]; o.channel == channel {
			m.deliver(id, o, e)
		}
	}
}

// deliver gives an event to the first subscription that wants it.
func (m *Mailbox) deliver(id uint64, o *opened, e *Event) {
	if o.seen[e.ID] {
		return
	}
	for _, sub := range slices.Sorted(maps.Keys(o.subscriptions)) {
		if !Match(o.subscriptions[sub], e) {
			continue
		}
		if e.Retention > 0 {
			o.seen[e.ID] = true
			if enough := 1000; len(o.seen) > enough && len(o.seen) > 2*len(m.kept(o.channel)) {
				m.forget(o)
			}
		}
		m.Add(Delivery{e, id, sub})
		return
	}
}

// forget drops the numbers of events that are not kept any longer.
func (m *Mailbox) forget(o *opened) {
	still := make(map[uint64]bool)
	for _, e := range m.kept(o.channel) {
		still[e.ID] = o.seen[e.ID]
	}
	o.seen = still
}
