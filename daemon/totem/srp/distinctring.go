package srp

// ringStep is the least distance between ring sequence numbers. A start adds one instead, which makes restarts recognizable.
const ringStep = 4

// corosync-qnetd takes rings with equal IDs for one partition, and votes for all of them. When a clone takes over the address of the
// representative, it gains the members that the original loses. So these kinds of ring get different places in a block of numbers.
const (
	placeAlone = iota
	placeGrown
	// placeContinued and all later places are for the other rings. Their numbers should be consecutive, because that shows
	// replicated services that no ring lies in between.
	placeContinued
	blockRings = 16
)

// distinctRingSeq returns the first number from seq on that suits a ring. last has the members of the last installed one, and mixed
// says that one of them, or a candidate, lacks the extensions.
func (c *Config) distinctRingSeq(seq uint64, members, last nodeSet, mixed bool) uint64 {
	if !c.uses(ruleDistinctRings) {
		return seq
	}
	place := uint64(placeContinued)
	if len(members) == 1 {
		place = placeAlone
	} else if !last.hasAll(members) {
		place = placeGrown
	}
	// As with upstream, a daemon's first number is for a ring of its own. Otherwise the members could mistake that of a clone for theirs.
	if len(last) == 0 && place != placeAlone {
		seq += ringStep
	}
	// A C node accepts the packets of both copies, and would order this node's messages into the clone's ring.
	if mixed && place == placeAlone && len(last) > 1 && last[0] == members[0] {
		seq += blockRings * ringStep
	}
	for c.QuorumDevice && min(seq/ringStep%blockRings, placeContinued) != place {
		seq += ringStep
	}
	return seq
}
