package ckpt

import "fmt"

// invariants checks a state that was loaded from a snapshot.
func (s *State) invariants() error {
	for _, c := range s.ids {
		switch {
		case c.ID == 0 || !c.Attributes.valid() || c.Attributes.Retention < 0:
			return fmt.Errorf("checkpoint %q has an invalid ID or attributes", c.Name)
		case !c.unlinked && s.names[c.Name] != c:
			return fmt.Errorf("two checkpoints are named %q", c.Name)
		case c.unlinked && c.Opens == 0:
			return fmt.Errorf("checkpoint %q is neither linked nor open", c.Name)
		}
		for _, opens := range c.by {
			if opens <= 0 {
				return fmt.Errorf("checkpoint %q has an open count of %d", c.Name, opens)
			}
		}
		for id, section := range c.Sections {
			if uint64(len(section.Data)) > c.Attributes.MaxSectionSize {
				return fmt.Errorf("section %q of checkpoint %q exceeds the maximum size", id, c.Name)
			}
			if section.Expires < s.due {
				return fmt.Errorf("section %q of checkpoint %q expires before the next tick", id, c.Name)
			}
		}
	}
	return nil
}
