package sim

// The checkers. docs/checkers.md has their properties.
const (
	checkSynchrony    = "virtual synchrony"
	checkQuorum       = "quorum"
	checkSplitBrain   = "split brain"
	checkLiveness     = "liveness"
	checkFlow         = "flow control"
	checkAvailability = "availability"
	checkEvictions    = "evictions"
	checkCommits      = "commits and owners"
	checkWrites       = "acknowledged writes"
	checkLinearizable = "linearizability"
	checkLocks        = "locks"
	checkRecovery     = "service recovery"
	checkExpectations = "expectations"
)

// An exemption is a named reason for which a checker does not judge all of a run.
type exemption struct {
	holds  bool
	reason string
}

// applies records that a checker applies to the run, and the first exemption that holds. It reports whether there is none.
func (c *Cluster) applies(checker string, exemptions ...exemption) bool {
	c.unjudged[checker] = ""
	for _, e := range append(exemptions, exemption{c.stormed, "a storm of packets ends the run"}) {
		if e.holds {
			c.unjudged[checker] = e.reason
			return false
		}
	}
	return true
}

// coverage writes the share of its seeds that each checker has judged, and the reasons for the rest.
func (s *Summary) coverage(line func(name, format string, args ...any)) {
	line("checkers", "seeds judged, of those that they apply to")
	for _, checker := range sortedKeys(s.Checkers) {
		reasons, total := s.Checkers[checker], 0
		for _, n := range reasons {
			total += n
		}
		line("  "+checker, "%.1f %% (%d of %d)", 100*float64(reasons[""])/float64(total), reasons[""], total)
		for _, reason := range sortedKeys(reasons) {
			if reason != "" {
				line("", "  %d: %s", reasons[reason], reason)
			}
		}
	}
}
