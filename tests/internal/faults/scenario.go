package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Scenario is a cluster, its traffic, and faults that start once the ring has formed. It ends after Duration.
type Scenario struct {
	Seed      uint64
	Nodes     int
	Transport string        // totem.transport
	Token     time.Duration // totem.token; see TokenTimeout
	CNodes    []int         // the nodes of a mixed ring that run the C daemon, ascending
	Duration  time.Duration
	Traffic   Traffic
	Faults    []fault.Fault
	// Length, if not 0, ends the faults early. They then start again Repeats times, once in each Period.
	Length, Period time.Duration
	Repeats        int
	Votes          []int  // by node ID - 1; nil is one each
	Device         string // the algorithm of the quorum device, if there is one
	TieBreaker     bool   // quorum.auto_tie_breaker
	// Only simulated clusters have these settings. Silence is silence_timeout, and Shrinking says that an option of votequorum
	// lets two partitions have quorum.
	Silence                 time.Duration
	NoQuarantine, Shrinking bool
	// Pinned says that a clone with a member's address cannot take that member's place.
	Pinned bool
	Writer int // the node, if any, that writes in a closed loop when the faults start; see [WriterLead]
}

// Healthy returns the nodes that no fault singles out, in ascending order.
func (s Scenario) Healthy() []int { return s.selectNodes(false) }

// Faulty returns the other nodes. They include both ends of a cut, and all groups of a partition but the first.
func (s Scenario) Faulty() []int { return s.selectNodes(true) }

func (s Scenario) selectNodes(faulty bool) (ids []int) {
	for id := 1; id <= s.Nodes; id++ {
		if faulty == slices.ContainsFunc(s.Faults, func(f fault.Fault) bool {
			return f.Node == id || f.Peer == id || f.Kind == fault.Partition && !slices.Contains(f.Groups[0], id)
		}) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Has reports whether the scenario has a fault of a kind.
func (s Scenario) Has(kind fault.Kind) bool {
	return slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Kind == kind })
}

// TokenTimeout is the effective token timeout with the default token_coefficient.
func (s Scenario) TokenTimeout() time.Duration {
	return s.Token + time.Duration(max(s.Nodes-2, 0))*650*time.Millisecond
}

// FailureTimeout is token + consensus, with the default consensus.
func (s Scenario) FailureTimeout() time.Duration { return s.TokenTimeout() * 11 / 5 }

// StallLimit is the longest that one faulty node may stall the others.
func (s Scenario) StallLimit() time.Duration { return s.FailureTimeout() + 2*time.Second }

func (s Scenario) String() string {
	details, timing := "", ""
	if len(s.CNodes) > 0 {
		details = fmt.Sprintf(" (C on %v)", s.CNodes)
	}
	if s.Votes != nil {
		details += fmt.Sprint(", votes ", s.Votes)
	}
	if s.TieBreaker {
		details += ", auto_tie_breaker"
	}
	if s.Device != "" {
		details += ", quorum device with " + s.Device
	}
	if s.Passing() {
		timing = fmt.Sprint(", ending after ", s.Length)
	}
	if s.Repeats > 0 {
		timing += fmt.Sprintf(", %d times at intervals of %v", s.Repeats+1, s.Period)
	}
	var faults []string
	for _, f := range s.Faults {
		faults = append(faults, f.String())
	}
	return fmt.Sprintf("%d nodes%s, %s, token %v, %v, for %v: %s%s",
		s.Nodes, details, s.Transport, s.Token, s.Traffic, s.Duration, strings.Join(faults, " and "), timing)
}
