package srp

// A rule is a decision in which this implementation differs from upstream 3.1. [Config.CRules] turns all of them off, so that
// the simulator can run rings of both kinds. docs/differences.md has the reasons.
type rule uint32

const (
	// ruleDetector: package detector advises the membership protocol.
	ruleDetector rule = 1 << iota
	// ruleForecast: members that cannot be in the next ring are reported before it forms.
	ruleForecast
	// ruleOnlyNewsRestartsGather: a JOIN that changes no list is not answered. Otherwise two nodes that disbelieve each
	// other exchange ever more JOINs, and restart their consensus timers with each.
	ruleOnlyNewsRestartsGather
	// ruleIgnoreEarlyRejection: for one join interval, a node of another ring that lists this one as failed is ignored,
	// because its JOIN may predate this GATHER. Otherwise two nodes that once rejected each other do so in every later ring.
	ruleIgnoreEarlyRejection
	// ruleAbandonDeclinedCommit: COMMIT ends when a member has learned of further nodes and will not accept the commit
	// token. Otherwise the token timeout has to pass. Beside C nodes, a further failure does not count: they wait for that
	// timeout, and one of them could be evicted meanwhile without noticing.
	ruleAbandonDeclinedCommit
	// ruleForgetOldFailures: once a member has installed the ring, the failures that led to it are discarded. Otherwise a
	// node that never completes its recovery repeats them in each GATHER, and two partitions may never merge.
	ruleForgetOldFailures
	// ruleJitterConsensus: after a short-lived ring the consensus timeout is up to a quarter longer. Otherwise two nodes
	// can miss each other in lockstep, each in GATHER while the other has just formed a ring alone.
	ruleJitterConsensus
	// ruleRecoverOnce: a message that another member has recovered is not retransmitted. Otherwise the copies can exceed the
	// queue of the new ring, and the recovery never ends.
	ruleRecoverOnce
	// ruleBoundedRecovery: each recovery counts its rotations from zero, and one that makes no progress is abandoned.
	ruleBoundedRecovery
	// ruleDuplicatesAreNotIdle: a duplicate token does not count towards the token hold.
	ruleDuplicatesAreNotIdle
	// ruleWindowExcludesOwn: a node's own messages of the last rotation do not count against the window, and a sum beyond
	// the window does not wrap around.
	ruleWindowExcludesOwn
	// ruleIgnoreOldDeparture: a LEAVE from before the last ring is ignored in GATHER too. Otherwise it evicts a restarted node.
	// So is a JOIN of that age that declares members failed: it was overtaken, or a clone has replaced its sender in the last ring.
	ruleIgnoreOldDeparture
	// ruleSafeDelivery: a safe message waits until all members have it, and the messages of an abandoned recovery are kept,
	// because a member that completed it may have delivered them as safe.
	ruleSafeDelivery
	// ruleSlices: a large frame is retransmitted in slices, which receivers collect.
	ruleSlices
	// ruleDistinctRings: a representative skips the ring sequence numbers that its clone could use for other members.
	ruleDistinctRings
	// ruleCandidateLeaves: the LEAVE of the only new candidate counts, as that of a member does. Otherwise the members wait for
	// the consensus timeout. Further candidates would not adopt that failure, and might have missed the LEAVE. That of any other
	// node starts no GATHER, because crash notifications are repeated.
	ruleCandidateLeaves
	// ruleSettleDisputes: the failures that a node of another ring lists are adopted or declined. Otherwise a merge
	// that meets the end of a membership change waits for the consensus timeout.
	ruleSettleDisputes
)

// uses reports whether a rule is in force.
func (c *Config) uses(r rule) bool { return !c.CRules && c.omitted&r == 0 }
