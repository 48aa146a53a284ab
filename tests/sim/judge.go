package sim

import (
	"fmt"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/tests/history"
)

// quorumConf writes the options of votequorum into the section of a configuration file.
func (p *Plan) quorumConf(w io.Writer) {
	if p.Service.Arbiter > 0 {
		fmt.Fprintf(w, "  device {\n    model: net\n    votes: 1\n    sync_timeout: %d\n  }\n", arbiterTimeout.Milliseconds())
	}
	if p.DeviceVotes > 0 {
		fmt.Fprintf(w, "  device {\n    model: net\n    votes: %d\n    net {\n      host: 192.0.2.250\n    }\n  }\n", p.DeviceVotes)
	}
	if p.TwoNode && p.listed() == 2 || p.Without > 0 && p.Nodes == 3 { // as pcs does it
		fmt.Fprint(w, "  two_node: 1\n")
	}
	if p.LastManStandingMs > 0 {
		fmt.Fprintf(w, "  last_man_standing: 1\n  last_man_standing_window: %d\n", p.LastManStandingMs)
	}
	if p.Expected > 0 {
		fmt.Fprintf(w, "  allow_downscale: 1\n  expected_votes: %d\n", p.Expected)
	}
}

func (p *Plan) deviceVotes() int {
	if p.Service.Arbiter > 0 {
		return 1
	}
	return p.DeviceVotes
}

// hasFault reports whether the story has a fault of a kind.
func (p *Plan) hasFault(kind string) bool {
	return slices.ContainsFunc(p.Story, func(f Fault) bool { return f.Kind == kind })
}

// rules is how votequorum is configured.
func (p *Plan) rules() history.QuorumRules {
	removes := p.Faults["remove node"] > 0 || p.hasFault("remove node")
	var votes *[]int
	if p.Votes != nil {
		votes = &p.Votes
	}
	return history.QuorumRules{
		Nodes: p.Nodes, Removed: removes, WaitForAll: p.WaitForAll, TwoNode: p.TwoNode || removes && p.Nodes == 3,
		Votes: votes, DeviceVotes: p.deviceVotes(),
		AllowDownscale: p.Expected > 0, Expected: p.Expected,
		LastManStanding: time.Duration(p.LastManStandingMs) * time.Millisecond,
		FastestClock:    slices.Max(p.Rates),
		// 3.1 switches the tie breaker off for an odd number of votes.
		AutoTieBreaker: p.AutoTieBreaker && p.Nodes%2 == 0,
		Replaced:       p.Impostor,
		Stale:          p.staleBound(),
		Silence:        time.Duration(p.SilenceMs) * time.Millisecond,
	}
}

// staleBound is how long a node may go on to say that it is quorate after others have formed a ring without it. It notices that
// the token is lost, and waits for consensus. What it learns meanwhile may begin that anew, once. A ring that it tries to form
// in between may fail (seed 27283).
func (p *Plan) staleBound() time.Duration {
	bound := time.Duration(0)
	for i, ms := range p.TokenMs {
		t := 2 * (time.Duration(ms)*time.Millisecond + consensusOf(ms)*5/4)
		bound = max(bound, time.Duration(float64(t)/p.Rates[i]))
	}
	return bound + 4*p.Late
}

// flow is how many frames the nodes may send at one visit and in one rotation, the largest of what they are configured to.
func (p *Plan) flow() (visit, window int) {
	visit, window = srp.MaxVisit, srp.MaxWindow // without settings the windows grow
	if p.WindowSize > 0 {
		visit, window = p.MaxMessages, p.WindowSize
	}
	for _, own := range p.Own {
		for s := range strings.SplitSeq(own, ";") {
			n := 0
			if _, err := fmt.Sscanf(strings.TrimSpace(s), "max_messages: %d", &n); err == nil {
				visit = max(visit, n)
			}
			if _, err := fmt.Sscanf(strings.TrimSpace(s), "window_size: %d", &n); err == nil {
				window = max(window, n)
			}
		}
	}
	return visit, window
}

// micros is an instant as histories have it.
func (c *Cluster) micros(at clock.Instant) int64 { return int64(at.Sub(c.begin) / time.Microsecond) }

// mostRings is beyond what a story of minutes needs; shorter ones may have a fault all the time. In a partial network nodes that come back learn for a second whom to refuse.
var mostRings = history.Rest{Rings: 60, Within: int64(10 * time.Second / time.Microsecond)}

// judgeLives looks at what the daemons and the clients of the quorum service saw.
func (c *Cluster) judgeLives() {
	visit, window := c.Plan.flow()
	flow, restless := history.CheckFlow(c.lives, visit, window), history.CheckRest(c.lives, mostRings)
	if c.Plan.Trouble < time.Minute || len(c.Plan.During) > 0 {
		restless = nil
	}
	// 3.1 takes a sum beyond the window for a large remainder, and sends all that one visit allows. Its rings need not last.
	if c.applies(checkFlow, exemption{len(c.Plan.CRules) > 0, "C's rules exceed the window"}); len(c.Plan.CRules) > 0 {
		flow, restless = nil, nil
	}
	rules := c.Plan.rules()
	quorum := history.CheckQuorum(c.lives, rules)
	changed := exemption{len(c.Plan.Unlisted) > 0 || c.Plan.hasFault("shrink cluster") || c.Plan.hasFault("override quorum"), "an administrator changes the expected votes"}
	if changed.holds {
		quorum = nil
	}
	// Rings without a common node can follow each other only with a device, and a paused daemon cannot report that it has lost its vote.
	stopped := exemption{rules.DeviceVotes > 0 && len(c.Plan.During) == 0 && slices.ContainsFunc(c.lives, wasPaused), "a daemon with a quorum device is paused"}
	quorum = slices.DeleteFunc(quorum, func(v history.Violation) bool { return stopped.holds && v.Property == history.SplitBrain })
	var healing []history.Violation
	if c.services == nil || c.whole {
		healing = history.CheckHealing(c.lives, history.Healing{From: c.micros(c.healed), Bound: int64(c.bound() / time.Microsecond)})
	}
	for _, vs := range [][]history.Violation{quorum, flow, restless, healing} {
		for _, v := range vs {
			c.blame(v.Nodes, string(v.Property), "rings: %v", v)
		}
	}
	excusedQuorum := c.excusedAny("votes", "wait-for-all", "stale-quorum")
	c.applies(checkQuorum, changed, excusedQuorum)
	c.applies(checkSplitBrain, changed, excusedQuorum, stopped, exemption{
		rules.TwoNode || rules.AutoTieBreaker || rules.LastManStanding > 0 || rules.Expected > 0, "an option of votequorum permits it",
	})
	c.applies(checkLiveness, c.excusedAny("liveness", "reload"), exemption{c.services != nil && !c.whole, "only the service's recovery is awaited"})
	c.applies(checkSynchrony, c.excusedAny("self-delivery", "fifo", "same-set", "ghost", "same-view", "final-view", "view-arithmetic", "ring-identity", "reasons"))
	for _, m := range c.mappers {
		for _, v := range history.CheckMap(m.ops, m.conn.gone) {
			c.violate(string(v.Property), "map of %v: %v", m.p.h, v)
		}
	}
}

func wasPaused(l *history.Life) bool {
	return slices.ContainsFunc(l.Steps, func(s history.Step) bool { return s.Kind == history.LifeStands })
}
