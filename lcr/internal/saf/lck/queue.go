package lck

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// These functions apply the rule of inTheWay to many waiters in a single pass.

// modes records which modes occur in a set of locks.
type modes struct{ any, exclusive bool }

func (m *modes) add(l *lock) { m.any, m.exclusive = true, m.exclusive || l.mode == Exclusive }

func (m modes) conflict(l *lock) bool { return m.exclusive || m.any && l.mode == Exclusive }

// settle grants what can be granted now, and forgets a resource that nobody needs.
func (s *State) settle(r *resource) {
	defer s.discard(r)
	if !slices.ContainsFunc(r.locks, func(l *lock) bool { return !l.granted }) {
		return
	}
	if first := r.locks[0]; first.granted && first.mode == Exclusive && first.open != nil {
		return
	}
	var ahead, orphans modes // ahead: granted, or earlier in the queue
	var sharers map[replica.Client]bool
	holds := func(l *lock) {
		if l.mode == Shared && l.open != nil {
			if sharers == nil {
				sharers = make(map[replica.Client]bool)
			}
			sharers[l.open.owner] = true
		}
	}
	for _, l := range r.locks {
		if l.granted {
			ahead.add(l)
			holds(l)
		}
		if l.open == nil {
			orphans.add(l)
		}
	}
	s.removeIf(r, func(l *lock) bool {
		switch {
		case l.granted:
		case !ahead.conflict(l), l.mode == Shared && sharers[l.open.owner]:
			l.granted = true
			holds(l)
			s.tell(l, Event{Lock: l.id, Error: cserr.OK, Status: Granted})
		case l.flags&Orphan != 0 && orphans.conflict(l):
			s.tell(l, Event{Lock: l.id, Error: cserr.OK, Status: Orphaned})
			return true
		}
		ahead.add(l)
		return false
	})
}

// scan is the part of a resource's queue that circle has visited.
type scan struct {
	next    [Exclusive + 1]int // by the mode of the waiter
	holders bool               // the granted locks
}

// blockers returns the locks in the way of w, except for those that it has returned for another waiter of the same mode.
func (c *scan) blockers(w *lock) (way []*lock) {
	locks := w.resource.locks
	for next := &c.next[w.mode]; *next < len(locks) && locks[*next].id < w.id; *next++ {
		if x := locks[*next]; w.mode == Exclusive || x.mode == Exclusive {
			way = append(way, x)
		}
	}
	if w.mode == Exclusive && !c.holders { // only shared locks overtake a waiter
		c.holders = true
		for _, x := range locks {
			if x.granted {
				way = append(way, x)
			}
		}
	}
	return way
}

// circle reports whether the client of l waits for itself, perhaps by way of others.
func (s *State) circle(l *lock) bool {
	waiting := make(map[replica.Client][]*lock)
	for _, x := range s.locks {
		if !x.granted {
			waiting[x.open.owner] = append(waiting[x.open.owner], x)
		}
	}
	scans := make(map[*resource]*scan)
	for next := []*lock{l}; len(next) > 0; next = next[1:] {
		w := next[0]
		if scans[w.resource] == nil {
			scans[w.resource] = new(scan)
		}
		for _, x := range scans[w.resource].blockers(w) {
			if x.open == nil {
				continue
			}
			if x.open.owner == l.open.owner {
				return true
			}
			next = append(next, waiting[x.open.owner]...)
			delete(waiting, x.open.owner)
		}
	}
	return false
}
