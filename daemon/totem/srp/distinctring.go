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

// distinctRingSeq returns the first number from seq on that suits a ring. last has the members of the last installed one.
func (c *Config) distinctRingSeq(seq uint64, members, last nodeSet) uint64 {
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
	for c.QuorumDevice && min(seq/ringStep%blockRings, placeContinued) != place {
		seq += ringStep
	}
	return seq
}
