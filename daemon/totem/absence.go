package totem

// Absence is what a node knows about the rings that formed without it, between its last ring and the new one.
type Absence struct {
	// Evicted is set if a member of the last ring has continued without this node.
	Evicted bool
	// Paused is set if this process was paused for long enough to be declared failed.
	Paused bool
	// Stayed are the members of the new ring that were not in such a ring.
	Stayed []NodeID
	// Rings has the members of the new ring that come from other rings, by ring. Rings older than the last one are omitted.
	Rings [][]NodeID
	// Leftovers is set if messages of the last ring follow the transitional configuration.
	Leftovers bool
}
