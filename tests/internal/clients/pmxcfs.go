package clients

import (
	"cmp"
	"maps"
	"slices"
)

// LostCommit is the delivery of a write to its sender, with quorum, that a merge has undone.
type LostCommit struct {
	Event
	// LastPass is set if one visit of the token explains the loss: the write was submitted before the first of the
	// sender's lost commits in that ring returned. Plain Totem loses these too.
	LastPass bool
}

// LostCommits models pmxcfs. Each node applies what is delivered with quorum to its copy, and reports success for its own
// writes. The members of a new ring adopt the copy with the most commits. A last merge of all nodes ends the run.
func (r Run) LostCommits() (lost []LostCommit) {
	commits := r.commitsByRing()
	rings := slices.SortedFunc(maps.Keys(commits), func(a, b Ring) int {
		return cmp.Or(a.Seq-b.Seq, a.Representative-b.Representative)
	})
	copies := map[int][]Write{}
	for _, ring := range rings {
		winner := longest(copies, slices.Sorted(maps.Keys(commits[ring])))
		for id, events := range commits[ring] {
			state := slices.Clip(winner)
			for _, e := range events {
				state = append(state, e.Write)
			}
			copies[id] = state
		}
	}
	kept := map[Write]bool{}
	for _, w := range longest(copies, r.All().IDs()) {
		kept[w] = true
	}
	for _, ring := range rings {
		for _, id := range r.All().IDs() {
			first := len(lost)
			for _, e := range commits[ring][id] {
				if e.Write.Sender == id && !kept[e.Write] {
					lost = append(lost, LostCommit{e, len(lost) == first || e.Sent < lost[first].At})
				}
			}
		}
	}
	return lost
}

// commitsByRing has an entry for each node that has installed a ring. The first ring has the zero ID.
func (r Run) commitsByRing() map[Ring]map[int][]Event {
	commits := map[Ring]map[int][]Event{{}: {}}
	for i, trace := range r.Traces {
		current := commits[Ring{}]
		current[i+1] = nil
		for e, quorate := range trace.withQuorum() {
			switch {
			case e.Kind == Installed:
				if commits[e.Ring] == nil {
					commits[e.Ring] = map[int][]Event{}
				}
				current = commits[e.Ring]
				current[i+1] = nil
			case e.Kind == Delivered && quorate:
				current[i+1] = append(current[i+1], e)
			}
		}
	}
	return commits
}

func longest(copies map[int][]Write, ids []int) []Write {
	return copies[slices.MaxFunc(ids, func(a, b int) int { return len(copies[a]) - len(copies[b]) })]
}
