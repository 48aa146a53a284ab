package pathmon

import (
	"time"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// Schedule is the timing of the rounds. All nodes with one configuration derive the same interval.
type Schedule struct {
	// Interval is that of the rounds. The slots of a path fit into the detection time, if the budget allows that.
	Interval time.Duration
	// Timeout is the number of rounds after which a response is too late for a usable ring.
	Timeout int

	// spacing is the budget: the time that each probe adds to a round.
	spacing time.Duration
	// phase delays the first round by less than an interval. All nodes notice a stall at the same moment, and would otherwise
	// put a probe for each pair of nodes on the network at once.
	phase time.Duration
}

// NewSchedule takes the position of this node in a nodelist of some length, the token timeout, and the time after which a
// silent node fails.
func NewSchedule(rank, nodes int, token, detection time.Duration) Schedule {
	group := tuning.ProbeGroup
	shared := time.Duration(max(nodes, group))
	s := Schedule{spacing: shared * time.Second / time.Duration(tuning.ProbeBudget)}
	s.phase = time.Duration(rank-rank%group) * s.spacing
	least := time.Duration(max(nodes-1+pair, group/2)) * s.spacing
	s.Interval = max(min(detection/(Slots*5/4), 2*shared*s.spacing), least)
	s.Timeout = min(max(int(min(tuning.ProbeTimeout, token/2)/s.Interval), 2), Slots*3/8)
	return s
}
