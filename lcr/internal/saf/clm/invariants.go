package clm

import "fmt"

// invariants checks a state that was loaded from a snapshot.
func (s *State) invariants() error {
	for id := range s.members {
		if !s.Knows(id) {
			return fmt.Errorf("member %d has no description", id)
		}
	}
	return nil
}
