package replica

import "slices"

// Session is one period in which a fixed set of members is the primary, or an attempt to begin one.
type Session struct {
	// Number is higher than that of every session that its members knew.
	Number uint64 `json:"number"`
	// ID is unique. Attempts in different partitions may have the same number.
	ID   uint64 `json:"id"`
	Ring uint64 `json:"ring"`
	// Voters are the nodes that decide on the next session, in ascending order.
	Voters []uint32 `json:"voters"`

	// The rest belongs to protocol 3.

	// History identifies the history that the session continues. It is 0 if that has no identity yet.
	History uint64 `json:"history,omitempty"`
	// Majority says that a change is committed once most voters have stored it. Otherwise all holders must have it.
	Majority bool `json:"majority,omitempty"`
	// Idle are the holders whose service was unloaded or, with a state in memory, has exited.
	Idle []uint32 `json:"idle,omitempty"`
}

// Record is what a node must remember across crashes, whether or not the state is durable.
type Record struct {
	// Last is the latest session that the node knows to have been established.
	Last Session `json:"last"`
	// Attempts are the sessions that it has accepted since. Other members may have seen them established.
	Attempts []Session `json:"attempts"`
	// Holders are the nodes that may have a copy of the state. Durable says that one may be on disk.
	Holders []uint32 `json:"holders"`
	Durable bool     `json:"durable"`

	// The rest belongs to protocol 3, and describes this node only.

	// Cluster, UUID and Node say where the record was written. Anywhere else it has no vote.
	Cluster string `json:"cluster,omitempty"`
	UUID    string `json:"uuid,omitempty"`
	Node    uint32 `json:"node,omitempty"`
	// Damaged says that the log may lack changes that the node has confirmed.
	Damaged bool `json:"damaged,omitempty"`
	// Overruled is the ID of a session that has lost against an earlier one. A copy of it no longer counts.
	Overruled uint64 `json:"overruled,omitempty"`
}

// Highest returns the highest session number in the record, and 0 for a blank one.
func (r Record) Highest() uint64 {
	highest := r.Last.Number
	for _, s := range r.Attempts {
		highest = max(highest, s.Number)
	}
	return highest
}

func (r Record) has(s Session) bool {
	return r.Last.ID == s.ID || slices.ContainsFunc(r.Attempts, func(a Session) bool { return a.ID == s.ID })
}

// attempt adds s. It replaces an earlier attempt with the same voters, which keeps the list short.
func (r Record) attempt(s Session) Record {
	same := func(a Session) bool { return slices.Equal(a.Voters, s.Voters) && a.Majority == s.Majority }
	r.Attempts = append(slices.DeleteFunc(slices.Clone(r.Attempts), same), s)
	return r
}

// union returns the nodes of all lists in ascending order.
func union(lists ...[]uint32) []uint32 {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

// within returns the nodes that are also in keep.
func within(nodes, keep []uint32) []uint32 { return without(nodes, without(nodes, keep)) }

// without returns the nodes that are not in remove.
func without(nodes, remove []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(nodes), func(n uint32) bool { return slices.Contains(remove, n) })
}
