package evt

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
// A full queue loses events of the lowest priority, the latest first. The client is told with an event of the service itself.
type Queue struct {
	lists [4][]Delivery `handover:"lists"`
	count int           `handover:"count"`
	lost  bool          `handover:"lost"`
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
			return
		}
		q.lists[lowest] = q.lists[lowest][:len(q.lists[lowest])-1]
		q.count--
	}
	q.lists[d.Event.Priority] = append(q.lists[d.Event.Priority], d)
	q.count++
}

// Take removes the first event of the highest priority. After a loss it first tells of that, once there is room again.
func (q *Queue) Take() (d Delivery, ok bool) {
	for i := range q.lists {
		if len(q.lists[i]) == 0 {
			continue
		}
		d = q.lists[i][0]
		if q.lost && q.count <= QueueResume {
			q.lost = false
			return Delivery{Lost, d.Open, d.Subscription}, true
		}
		q.lists[i] = q.lists[i][1:]
		q.count--
		return d, true
	}
	return d, false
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
}
