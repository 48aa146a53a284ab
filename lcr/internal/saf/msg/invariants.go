package msg

import "fmt"

// invariants checks a state that was loaded from a snapshot.
func (s *State) invariants() error {
	for _, q := range s.ids {
		switch {
		case q.ID > s.last:
			return fmt.Errorf("queue %q has an ID that was not allocated", q.Name)
		case !q.unlinked && s.names[q.Name] != q:
			return fmt.Errorf("two queues are named %q", q.Name)
		case q.unlinked && !q.open:
			return fmt.Errorf("queue %q is neither linked nor open", q.Name)
		}
		for priority, messages := range q.Messages {
			for _, m := range messages {
				if int(m.Priority) != priority {
					return fmt.Errorf("queue %q has a message of priority %d in area %d", q.Name, m.Priority, priority)
				}
			}
		}
	}
	for _, g := range s.groups {
		if g.Policy < RoundRobin || g.Policy > Broadcast || g.next < 0 || g.next > len(g.Members) {
			return fmt.Errorf("group %q has an invalid policy or position", g.Name)
		}
		for _, name := range g.Members {
			if s.names[name] == nil {
				return fmt.Errorf("group %q contains the unknown queue %q", g.Name, name)
			}
		}
	}
	return nil
}
