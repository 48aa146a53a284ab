package evt

import "fmt"

// invariants checks a state that was loaded from a snapshot.
func (s *State) invariants() error {
	for _, c := range s.ids {
		switch {
		case c.id > s.last:
			return fmt.Errorf("channel %q has an ID that was not allocated", c.name)
		case !c.unlinked && s.names[c.name] != c:
			return fmt.Errorf("two channels are named %q", c.name)
		case c.unlinked && len(c.by) == 0:
			return fmt.Errorf("channel %q is neither linked nor open", c.name)
		}
		for _, opens := range c.by {
			if opens <= 0 {
				return fmt.Errorf("channel %q has an open count of %d", c.name, opens)
			}
		}
		for k := range c.kept.all() {
			if k.until < s.due {
				return fmt.Errorf("an event of channel %q expires before the next tick", c.name)
			}
		}
	}
	return nil
}
