package evt

import "slices"

// Sizes of a queue, as those of openais.
const (
	QueueSize   = 1000
	QueueResume = 500
)

// Delivery is an event for one subscription.
type Delivery struct {
	Event        *Event `handover:"Event"`
	Open         uint64 `handover:"Open"` // what the client has opened, by its own number
	Subscription uint64 `handover:"Subscription"`
}

// Queue has the events that a client has not taken yet. The zero value is empty.
//
// A full queue loses events of the lowest priority, the latest first. Each subscription that has lost one is told with [Lost].
type Queue struct {
	lists [4][]Delivery `handover:"lists"`
	count int           `handover:"count"`
	lost  bool          `handover:"lost"`
	// gaps are the notices that are due once there is room again.
	gaps []Delivery `handover:"gaps,optional"`
}

// Lost is the event that tells of a loss.
var Lost = &Event{
	ID: 1, Publisher: []byte("EVENT_SERIVCE"), Patterns: [][]byte{[]byte("SA_EVT_LOST_EVENT_PATTERN\x00")},
}

// Len is the number of events.
func (q *Queue) Len() int { return q.count }

// Add puts an event into the queue.
func (q *Queue) Add(d Delivery) {
	if q.count >= QueueSize {
		q.lost = true
		lowest := len(q.lists) - 1
		for len(q.lists[lowest]) == 0 {
			lowest--
		}
		if lowest <= int(d.Event.Priority) {
			q.lose(d)
			return
		}
		last := len(q.lists[lowest]) - 1
		q.lose(q.lists[lowest][last])
		q.lists[lowest] = q.lists[lowest][:last]
		q.count--
	}
	q.lists[d.Event.Priority] = append(q.lists[d.Event.Priority], d)
	q.count++
}

func (q *Queue) lose(d Delivery) {
	if !slices.ContainsFunc(q.gaps, func(g Delivery) bool { return g.Open == d.Open && g.Subscription == d.Subscription }) {
		q.gaps = append(q.gaps, Delivery{Lost, d.Open, d.Subscription})
	}
}

// Take removes the first event of the highest priority. After a loss it first tells of that, once there is room again.
func (q *Queue) Take() (d Delivery, ok bool) {
	q.reportLosses()
	for i, list := range q.lists {
		if len(list) > 0 {
			d, list[0] = list[0], Delivery{}
			q.lists[i] = list[1:]
			q.count--
			return d, true
		}
	}
	return d, false
}

// reportLosses puts the notices that are due at the head of the queue.
func (q *Queue) reportLosses() {
	if !q.lost || q.count > QueueResume {
		return
	}
	for _, list := range q.lists {
		if len(q.gaps) == 0 && len(list) > 0 { // a queue of release 06049e7 does not say who has lost events
			q.lose(list[0])
		}
	}
	q.lists[0] = slices.Concat(q.gaps, q.lists[0])
	q.count += len(q.gaps)
	q.lost, q.gaps = false, nil
}

// addNotices queues [Lost] for subscriptions that do not have it waiting. Notices may exceed the size of the queue, and are never
// displaced, because they have the highest priority.
func (q *Queue) addNotices(notices []Delivery) {
	waiting := make(map[Delivery]bool)
	for _, d := range q.lists[0] {
		if d.Event.ID == Lost.ID { // a copy after a hand-over
			waiting[Delivery{Lost, d.Open, d.Subscription}] = true
		}
	}
	for _, d := range notices {
		if !waiting[d] {
			q.lists[0] = append(q.lists[0], d)
			q.count++
		}
	}
}

// Drop removes the events for which it is asked.
func (q *Queue) Drop(which func(Delivery) bool) {
	q.count = 0
	for i, list := range q.lists {
		var keep []Delivery
		for _, d := range list {
			if !which(d) {
				keep = append(keep, d)
			}
		}
		q.lists[i] = keep
		q.count += len(keep)
	}
	if len(q.gaps) > 0 {
		q.gaps = slices.DeleteFunc(q.gaps, which)
		q.lost = len(q.gaps) > 0
	}
	q.reportLosses() // the queue may be empty now
}
