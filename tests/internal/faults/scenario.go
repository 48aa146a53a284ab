package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Scenario is a cluster, its traffic, and faults that start once the ring has formed and last for Duration.
type Scenario struct {
	Seed      uint64
	Nodes     int
	Transport string        // totem.transport
	Token     time.Duration // totem.token; see TokenTimeout
	CNodes    []int         // the nodes of a mixed ring that run the C daemon, ascending
	Duration  time.Duration
	Traffic   Traffic
	Faults    []fault.Fault
}

// Healthy returns the nodes that no fault singles out, in ascending order. In a drawn scenario of three or more nodes
// they are a majority.
func (s Scenario) Healthy() []int {
	var ids []int
	for id := 1; id <= s.Nodes; id++ {
		if !slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Node == id }) {
			ids = append(ids, id)
		}
	}
	return ids
}

// TokenTimeout is the effective token timeout with the default token_coefficient.
func (s Scenario) TokenTimeout() time.Duration {
	return s.Token + time.Duration(max(s.Nodes-2, 0))*650*time.Millisecond
}

// StallLimit is the longest that one faulty node may stall the others: token + consensus + 2 s, with the default consensus.
func (s Scenario) StallLimit() time.Duration {
	return s.TokenTimeout() + s.TokenTimeout()*6/5 + 2*time.Second
}

func (s Scenario) String() string {
	mixed := ""
	if len(s.CNodes) > 0 {
		mixed = fmt.Sprintf(" (C on %v)", s.CNodes)
	}
	var faults []string
	for _, f := range s.Faults {
		faults = append(faults, f.String())
	}
	return fmt.Sprintf("%d nodes%s, %s, token %v, %v, for %v: %s",
		s.Nodes, mixed, s.Transport, s.Token, s.Traffic, s.Duration, strings.Join(faults, " and "))
}
