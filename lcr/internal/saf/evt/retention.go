package evt

import (
	"container/heap"
	"iter"
	"math"
	"slices"
)

// kept is a retained event. It is in the list of its channel, in State.retained and in State.expiry, so that it can be removed
// without a search.
type kept struct {
	*Event
	until      int64
	channel    *channel // nil once it has been removed
	prev, next *kept
}

// keptList has the retained events of a channel, the oldest first.
type keptList struct {
	first, last *kept
	count       int
}

// all allows the removal of the current event.
func (l *keptList) all() iter.Seq[*kept] {
	return func(yield func(*kept) bool) {
		for k := l.first; k != nil; {
			next := k.next
			if !yield(k) {
				return
			}
			k = next
		}
	}
}

func (l *keptList) push(k *kept) {
	if k.prev = l.last; l.last == nil {
		l.first = k
	} else {
		l.last.next = k
	}
	l.last = k
	l.count++
}

func (l *keptList) remove(k *kept) {
	if k.prev == nil {
		l.first = k.next
	} else {
		k.prev.next = k.next
	}
	if k.next == nil {
		l.last = k.prev
	} else {
		k.next.prev = k.prev
	}
	l.count--
}

// expiryHeap orders events by the end of their retention. Removed events stay until they reach the top or are the majority.
type expiryHeap []*kept

func (h *expiryHeap) Len() int           { return len(*h) }
func (h *expiryHeap) Less(i, j int) bool { return (*h)[i].until < (*h)[j].until }
func (h *expiryHeap) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *expiryHeap) Push(k any)         { *h = append(*h, k.(*kept)) }

func (h *expiryHeap) Pop() any {
	last := len(*h) - 1
	k := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return k
}

// keep retains an event.
func (s *State) keep(c *channel, e *Event, until int64) {
	k := &kept{Event: e, until: until, channel: c}
	c.kept.push(k)
	s.retained[e.ID] = append(s.retained[e.ID], k)
	heap.Push(&s.expiry, k)
	s.bytes += e.cost()
	s.count++
}

// drop ends the retention of an event.
func (s *State) drop(k *kept) {
	k.channel.kept.remove(k)
	if others := slices.DeleteFunc(s.retained[k.ID], func(o *kept) bool { return o == k }); len(others) > 0 {
		s.retained[k.ID] = others
	} else {
		delete(s.retained, k.ID)
	}
	s.bytes -= k.cost()
	*k = kept{until: k.until}
	if s.count--; len(s.expiry) > 2*s.count {
		s.expiry = slices.DeleteFunc(s.expiry, func(k *kept) bool { return k.channel == nil })
		heap.Init(&s.expiry)
	}
}

func (s *State) dropAll(c *channel) {
	for k := range c.kept.all() {
		s.drop(k)
	}
}

// dropID reports whether an event with this ID was retained.
func (s *State) dropID(id uint64) bool {
	events := slices.Clone(s.retained[id])
	for _, k := range events {
		s.drop(k)
	}
	return len(events) > 0
}

func (s *State) tick(now int64) {
	s.due = math.MaxInt64
	for len(s.expiry) > 0 {
		k := s.expiry[0]
		if k.channel != nil && k.until > now {
			s.due = k.until
			return
		}
		if heap.Pop(&s.expiry); k.channel != nil {
			s.drop(k)
		}
	}
}
