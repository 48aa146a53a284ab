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
	// byChannel has the keys of opens, in order. It is built on first use.
	byChannel map[uint64][]uint64 `handover:"-"`
}

// opened is a channel that the client has open. It may be open several times, each with subscriptions of its own.
type opened struct {
	channel       uint64              `handover:"channel"`
	subscriptions map[uint64][]Filter `handover:"subscriptions"`
	seen          map[uint64]bool     `handover:"seen"` // events that are kept, and that this one has had
	// pruned is how many events were kept when seen was last pruned. order has the keys of subscriptions, or is nil.
	pruned int      `handover:"-"`
	order  []uint64 `handover:"-"`
}

// NewMailbox returns a mailbox without subscriptions. kept returns the events of a channel that are kept.
func NewMailbox(kept func(channel uint64) []*Event) *Mailbox {
	return &Mailbox{kept: kept, opens: make(map[uint64]*opened)}
}

// Open notes that the client has opened a channel, under a number of its own.
func (m *Mailbox) Open(open, channel uint64) {
	index := m.index()
	i, _ := slices.BinarySearch(index[channel], open)
	index[channel] = slices.Insert(index[channel], i, open)
	m.opens[open] = &opened{channel: channel, subscriptions: make(map[uint64][]Filter), seen: make(map[uint64]bool)}
}

func (m *Mailbox) index() map[uint64][]uint64 {
	if m.byChannel == nil {
		m.byChannel = make(map[uint64][]uint64)
		for _, id := range slices.Sorted(maps.Keys(m.opens)) {
			channel := m.opens[id].channel
			m.byChannel[channel] = append(m.byChannel[channel], id)
		}
	}
	return m.byChannel
}

// subscribed returns the IDs of the subscriptions, in order.
func (o *opened) subscribed() []uint64 {
	if o.order == nil {
		o.order = slices.Sorted(maps.Keys(o.subscriptions))
	}
	return o.order
}

// Subscribed reports whether what was opened has subscriptions.
func (m *Mailbox) Subscribed(open uint64) bool {
	o := m.opens[open]
	return o != nil && len(o.subscriptions) > 0
}

// Close ends the subscriptions of what was opened.
func (m *Mailbox) Close(open uint64) {
	if o := m.opens[open]; o != nil {
		index := m.index()
		if index[o.channel] = slices.DeleteFunc(index[o.channel], func(id uint64) bool { return id == open }); len(index[o.channel]) == 0 {
			delete(index, o.channel)
		}
	}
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
	o.subscriptions[subscription], o.order = filters, nil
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
	o.order = nil
	m.Drop(func(d Delivery) bool { return d.Open == open && d.Subscription == subscription })
	return cserr.OK
}

// Gap tells every subscription with [Lost] that it may have missed events.
func (m *Mailbox) Gap() {
	var notices []Delivery
	for _, id := range slices.Sorted(maps.Keys(m.opens)) {
		for _, sub := range m.opens[id].subscribed() {
			notices = append(notices, Delivery{Lost, id, sub})
		}
	}
	m.addNotices(notices)
}

// Renew looks for events that are kept and have not come yet. It is called when this node has got the state from another one.
func (m *Mailbox) Renew() {
	for _, id := range slices.Sorted(maps.Keys(m.opens)) {
		m.renew(id, m.opens[id])
	}
}

func (m *Mailbox) renew(id uint64, o *opened) {
	if len(o.subscriptions) == 0 {
		return
	}
	list := m.kept(o.channel)
	o.prune(list)
	for _, e := range list {
		m.deliver(id, o, e)
	}
}

// Deliver takes an event that was published.
func (m *Mailbox) Deliver(channel uint64, e *Event) {
	for _, id := range m.index()[channel] {
		m.deliver(id, m.opens[id], e)
	}
}

// deliver gives an event to the first subscription that wants it.
func (m *Mailbox) deliver(id uint64, o *opened, e *Event) {
	if o.seen[e.ID] {
		return
	}
	for _, sub := range o.subscribed() {
		if !Match(o.subscriptions[sub], e) {
			continue
		}
		if e.Retention > 0 {
			o.seen[e.ID] = true
			if enough := 1000; len(o.seen) > max(enough, 2*o.pruned) {
				o.prune(m.kept(o.channel))
			}
		}
		m.Add(Delivery{e, id, sub})
		return
	}
}

// prune drops the numbers of events that are not kept any longer.
func (o *opened) prune(kept []*Event) {
	still := make(map[uint64]bool)
	for _, e := range kept {
		if o.seen[e.ID] {
			still[e.ID] = true
		}
	}
	o.seen, o.pruned = still, len(kept)
}
