package contract

import (
	"math/bits"
	"slices"

	"github.com/corosync-go/corosync/tests/internal/clients"
)

// quickReturns is the number of evictions that no long probation follows.
const quickReturns = 2

// readmission demands a complete ring with quorum in each fault-free period that is long enough.
func (c *checker) readmission() {
	for _, span := range c.s.Disturbances(readmissionTime(c.s)) {
		deadline := c.run.From + span.To + readmissionTime(c.s)
		var waiting clients.Set
		for _, id := range c.run.All().IDs() {
			complete := true
			// Clients do not see the eviction of a node that has stalled the synchronization ever since it rejoined.
			evictions := map[clients.Kind][]int{clients.Left: make([]int, c.s.Nodes+1), clients.Excluded: make([]int, c.s.Nodes+1)}
			for _, e := range c.run.Traces[id-1] {
				switch {
				case e.At > deadline:
				case e.Kind == clients.Quorate || e.Kind == clients.Inquorate:
					complete = e.Kind == clients.Quorate && e.Nodes == c.run.All()
				case evictions[e.Kind] != nil:
					for _, left := range e.Nodes.IDs() {
						evictions[e.Kind][left]++
					}
				}
			}
			if max(slices.Max(evictions[clients.Left]), slices.Max(evictions[clients.Excluded])) > quickReturns {
				return
			}
			if !complete {
				waiting = waiting.Union(clients.SetOf(id))
			}
		}
		if !waiting.Empty() {
			c.fail("late-readmission", "the fault ends at %v, but nodes %v have no complete ring at %v", span.To, waiting, c.since(deadline))
		}
	}
}

// probation limits the evictions of a node, and thereby the total stall, to what a probation allows that doubles from D.
func (c *checker) probation() {
	limit := quickReturns + 1 + bits.Len(uint(c.s.Duration/c.s.FailureTimeout()))
	for _, id := range c.s.Faulty() {
		if n := len(c.departures(c.healthy.IDs()[0], clients.SetOf(id))); n > limit {
			c.fail("missing-probation", "node %d is evicted %d times, more than %d", id, n, limit)
		}
	}
}
