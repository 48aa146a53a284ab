package contract

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

const (
	// Never is later than any event.
	Never = time.Duration(math.MaxInt64)
	// strikes is the number of stalls above T that evict a node, if each is within strikeWindow times D of the last.
	strikes, strikeWindow = 3, 4
)

// EarliestEviction returns the time from which the faults of a scenario can justify an eviction, or [Never].
func EarliestEviction(s faults.Scenario) time.Duration {
	if Impostor(s) {
		s.Length, s.Repeats = 0, 0
	}
	// Only the C daemon waits for its disk.
	s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Fault) bool {
		return f.Kind == fault.HungDisk && !slices.Contains(s.CNodes, f.Node)
	})
	limit, count := tolerated(s, s.FailureTimeout()), 0
	for _, d := range s.Disturbances(linkRecovery(s)) {
		length := d.Length() + roundTrip(s)
		if length >= s.TokenTimeout() {
			count++
		}
		switch {
		case count == strikes:
			return d.From
		case length >= limit:
			return d.From + limit
		}
	}
	return Never
}

// earlyEviction demands that both the scenario and the traces justify the first loss of a member or of quorum.
func (c *checker) earlyEviction() {
	first, what := Never, ""
	for i, trace := range c.run.Traces {
		for _, e := range trace {
			if loss := describeLoss(i+1, e, c.run.All()); loss != "" && e.At < first {
				first, what = e.At, loss
			}
		}
	}
	switch earliest := EarliestEviction(c.s); {
	case first == Never:
	case earliest == Never:
		c.fail("forbidden-eviction", "%s at %v", what, c.since(first))
	case hardlyWorks(c.s) && c.longestWait(first) >= c.s.FailureTimeout():
	case c.since(first) < earliest:
		c.fail("early-eviction", "%s at %v, before %v", what, c.since(first), earliest)
	case c.longestWait(first) < tolerated(c.s, c.s.TokenTimeout()):
		c.fail("early-eviction", "%s at %v, but no write has waited more than %v", what, c.since(first), c.longestWait(first))
	}
}

// toleratedNodes demands that a node whose own faults justify no eviction also survives those of another node.
func (c *checker) toleratedNodes() {
	for _, id := range c.s.Faulty() {
		alone := c.s
		alone.Faults = slices.DeleteFunc(slices.Clone(c.s.Faults), func(f fault.Fault) bool { return f.Node != id && f.Peer == 0 && f.Groups == nil })
		if left := c.departures(c.healthy.IDs()[0], clients.SetOf(id)); len(left) > 0 && EarliestEviction(alone) == Never && mostlyWorks(alone) {
			c.fail("forbidden-eviction", "node %d is evicted at %v", id, c.since(left[0]))
		}
	}
}

// describeLoss returns "" unless an event is the loss of quorum or of one of the given nodes.
func describeLoss(id int, e clients.Event, nodes clients.Set) string {
	switch {
	case e.Kind == clients.Inquorate:
		return fmt.Sprintf("node %d loses quorum", id)
	case e.Kind == clients.Left && !e.Nodes.Intersect(nodes).Empty():
		return fmt.Sprintf("node %d loses %v", id, e.Nodes.Intersect(nodes))
	}
	return ""
}

// longestWait returns the longest time for which any node has lacked a write of any other, up to a moment.
func (c *checker) longestWait(until time.Duration) (longest time.Duration) {
	for i, trace := range c.run.Traces {
		last := slices.Repeat([]time.Duration{c.run.From}, c.s.Nodes)
		for _, e := range trace {
			if e.Kind != clients.Delivered {
				continue
			}
			at, sender := min(e.At, until), e.Write.Sender-1
			longest, last[sender] = max(longest, at-last[sender]), at
			if sender == i {
				longest = max(longest, at-e.Sent)
			}
		}
		longest = max(longest, until-slices.Min(last))
	}
	return longest
}

func (c *checker) healthyNodes() {
	for _, id := range c.healthy.IDs() {
		for _, e := range c.run.Traces[id-1] {
			if loss := describeLoss(id, e, c.healthy); loss != "" {
				c.fail("healthy-evicted", "%s at %v", loss, c.since(e.At))
			}
		}
	}
}

// stalls demands the evictions that end long or repeated stalls.
func (c *checker) stalls() {
	if limit := LongestStall(c.s); c.score.Longest > limit {
		c.fail("long-stall", "a healthy node waits for more than %v", limit)
	}
	if EarliestEviction(c.s) == Never {
		return
	}
	observer := c.healthy.IDs()[0]
	evictions, commits := c.departures(observer, c.run.All()), c.run.Commits(observer)
	count, previous := 0, c.run.From
	for i := 1; i < len(commits) && commits[i] < c.run.To; i++ {
		from, to := commits[i-1], commits[i]
		if to-from <= c.s.TokenTimeout()+hold(c.s)+c.s.Traffic.Interval+slowChange(c.s) {
			continue
		}
		evicted := slices.ContainsFunc(evictions, func(at time.Duration) bool { return previous < at && at <= to })
		if evicted || to-previous > strikeWindow*c.s.FailureTimeout() {
			count = 0
		}
		if count, previous = count+1, to; count > 1+strikes*len(c.s.Faulty()) {
			c.fail("missing-eviction", "%d stalls in a row exceed the token timeout by %v", count, c.since(to))
		}
	}
}

// departures returns the times at which an observer has lost any of the nodes.
func (c *checker) departures(observer int, nodes clients.Set) (times []time.Duration) {
	for _, e := range c.run.Traces[observer-1] {
		if e.Kind == clients.Left && !e.Nodes.Intersect(nodes).Empty() {
			times = append(times, e.At)
		}
	}
	return times
}
