package amf

import "fmt"

// invariants checks a state that was loaded from a snapshot.
func (s *State) invariants() error {
	for name, c := range s.names {
		if c.presence > Up || c.number > s.last {
			return fmt.Errorf("component %q has an invalid presence or incarnation", name)
		}
	}
	for _, g := range s.groups {
		for _, it := range g.items {
			for _, p := range it.places {
				for _, c := range p.cells {
					if max(p.role, c.has, c.next) > Standby || c.call > s.last {
						return fmt.Errorf("component %q has an invalid assignment", c.component.Name)
					}
				}
			}
		}
	}
	return nil
}
