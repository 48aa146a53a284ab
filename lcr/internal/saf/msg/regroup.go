package msg

import (
	"maps"
	"slices"
)

// reportGroups calls Regrouped with the net changes between the groups before a Load and those after it.
func (s *State) reportGroups(before map[string]*Group) {
	for _, name := range slices.Sorted(maps.Keys(before)) {
		g, now := before[name], s.groups[name]
		if now == nil || now.Policy != g.Policy {
			g.Members = nil
			s.regrouped(g, "", Deleted)
			continue
		}
		for _, queue := range slices.Clone(g.Members) {
			if !slices.Contains(now.Members, queue) {
				s.leave(g, queue)
			}
		}
		for _, queue := range now.Members {
			if !slices.Contains(g.Members, queue) {
				g.Members = append(g.Members, queue)
				s.regrouped(g, queue, Added)
			}
		}
	}
}
