package faults

// The algorithms of a quorum device. No network fault affects the path to its server.
const (
	FFSplit = "ffsplit"
	LMS     = "lms"
)

// DeviceVotes returns the votes of the quorum device, or 0 without one.
func (s Scenario) DeviceVotes() int { return map[string]int{FFSplit: 1, LMS: s.Nodes - 1}[s.Device] }

// HaveMostVotes reports whether the given nodes have more than half of the votes of all nodes.
func (s Scenario) HaveMostVotes(ids []int) bool {
	if s.Votes == nil {
		return 2*len(ids) > s.Nodes
	}
	balance := 0
	for _, id := range ids {
		balance += 2 * s.Votes[id-1]
	}
	for _, votes := range s.Votes {
		balance -= votes
	}
	return balance > 0
}

// DeviceTimeout is how long corosync-qnetd waits for a silent node by default.
const DeviceTimeout = 12_000 * ms
