package lck

import "fmt"

// invariants checks a state that was loaded from a snapshot.
func (s *State) invariants() error {
	for id, o := range s.opens {
		if id > s.last {
			return fmt.Errorf("resource %q has a handle that was not allocated", o.resource.name)
		}
	}
	for _, r := range s.resources {
		holders, exclusive := 0, false
		for _, l := range r.locks {
			switch {
			case l.id > s.last || s.locks[l.id] != l:
				return fmt.Errorf("lock %d on %q has an invalid ID", l.id, r.name)
			case l.mode != Shared && l.mode != Exclusive, l.flags&^(NoQueue|Orphan) != 0:
				return fmt.Errorf("lock %d on %q has an unknown mode or flag", l.id, r.name)
			case l.open == nil && !l.granted, l.open != nil && l.open.resource != r:
				return fmt.Errorf("lock %d on %q has no owner", l.id, r.name)
			case l.granted:
				holders, exclusive = holders+1, exclusive || l.mode == Exclusive
			}
		}
		if exclusive && holders > 1 {
			return fmt.Errorf("resource %q is locked exclusively and has %d holders", r.name, holders)
		}
	}
	return nil
}
