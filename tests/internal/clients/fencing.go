package clients

import (
	"slices"
	"time"
)

// absence is a period in which a quorate node has continued without another.
type absence struct {
	node     int
	from, to time.Duration
}

func (r Run) absences() (all []absence) {
	for _, trace := range r.Traces {
		open := map[int]int{} // index in all, by node
		for _, e := range trace {
			if e.Kind != Quorate && e.Kind != Inquorate {
				continue
			}
			for _, id := range r.All().IDs() {
				absent := e.Kind == Quorate && !e.Nodes.Has(id)
				if i, known := open[id]; known && !absent {
					all[i].to = e.At
					delete(open, id)
				} else if !known && absent {
					open[id] = len(all)
					all = append(all, absence{id, e.At, max(e.At, r.To)})
				}
			}
		}
	}
	return all
}

// pacemaker returns the nodes that Pacemaker fences: those that a quorate partition lacks, and those that leave a
// quorate majority and return in the same membership change.
func (r Run) pacemaker() (fenced Set) {
	for _, trace := range r.Traces {
		var left Set
		for e, quorate := range trace.withQuorum() {
			switch {
			case !quorate:
				left = Set{}
			case e.Kind == Left:
				left = left.Union(e.Nodes)
			case e.Kind == Quorate:
				fenced = fenced.Union(r.All().Without(e.Nodes))
				if e.Nodes.Without(left).Outranks(left) {
					fenced = fenced.Union(left)
				}
				left = Set{}
			}
		}
	}
	return fenced
}

// dlm returns the nodes that dlm_controld needs reset. It fences as Pacemaker does. Lockspaces cannot merge either, so
// after a split in which no side had quorum, only the largest side survives.
func (r Run) dlm() Set {
	fenced := r.pacemaker()
	var survivors Set
	for i, trace := range r.Traces {
		side := r.All().Without(fenced)
		for _, e := range trace {
			if e.Kind == Left {
				side = side.Without(e.Nodes)
			}
		}
		if side.Has(i+1) && side.Outranks(survivors) {
			survivors = side
		}
	}
	return r.All().Without(survivors)
}

// twoOwners returns the nodes that still act as owners after a quorate partition has taken over. Either pmxcfs keeps
// granting locks there, or sbd has not reset the host when Pacemaker assumes that it has.
func (r Run) twoOwners(lost []LostCommit) (owners Set) {
	for _, a := range r.absences() {
		grants := slices.ContainsFunc(lost, func(c LostCommit) bool {
			return c.Write.Sender == a.node && !c.LastPass && a.from < c.At && c.At < a.to
		})
		takeover := a.from + watchdogFencingTimeout
		if grants || takeover < a.to && !r.Traces[a.node-1].sbdResetsBy(takeover) {
			owners = owners.Union(SetOf(a.node))
		}
	}
	return owners
}

// StaleQuorum returns the longest time from an eviction until the node reports its loss of quorum, or is a member again.
// With no-quorum-policy=suicide, its resources run for that long.
func (r Run) StaleQuorum() (longest time.Duration) {
	for _, a := range r.absences() {
		stale := a.to - a.from
		for e, quorate := range r.Traces[a.node-1].withQuorum() {
			if e.At <= a.from && quorate {
				stale = a.to - a.from
			} else if !quorate {
				stale = min(stale, e.At-a.from)
			}
		}
		longest = max(longest, stale)
	}
	return longest
}
