package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/faults"
)

// event is a line that testdata/client.c prints.
type event struct {
	at    time.Duration
	kind  string
	value int
}

func parseEvents(output string) []event {
	var events []event
	for line := range strings.Lines(output) {
		var e event
		if _, err := fmt.Sscan(line, &e.at, &e.kind, &e.value); err == nil && strings.HasSuffix(line, "\n") {
			e.at *= time.Millisecond
			events = append(events, e)
		}
	}
	return events
}

// load describes how busy the machine was during a run.
type load struct {
	cpuWait time.Duration // the mean time from the wake-up of a client until it ran
	pause   time.Duration // the longest pause of this process, which forwards the frames of faulty nodes
}

// excessive reports a load under which rings stall even without a fault, which hides the differences between daemons.
func (l load) excessive() bool { return l.cpuWait > 4*time.Millisecond || l.pause > time.Second }

func (l load) String() string { return fmt.Sprintf("CPU wait %v, pause %v", l.cpuWait, l.pause) }

// outcome is the worst that any healthy node experienced in a run.
type outcome struct {
	faults.Gaps
	lostQuorum bool
	lostMember bool // a healthy node was missing from the membership of another
	failed     bool // a member's daemon exited, or a healthy node's client got an error

	load load
}

// add includes the events of one healthy node between from and to.
func (o *outcome) add(events []event, healthy []int, from, to time.Duration) {
	var deliveries []time.Duration
	for _, e := range events {
		if e.at < from || e.at > to {
			continue
		}
		switch e.kind {
		case "delivered":
			deliveries = append(deliveries, e.at)
		case "quorate":
			o.lostQuorum = o.lostQuorum || e.value == 0
		case "members":
			o.lostMember = o.lostMember || slices.ContainsFunc(healthy, func(id int) bool { return e.value&(1<<id) == 0 })
		case "error":
			o.failed = true
		}
	}
	gaps := faults.MeasureGaps(deliveries, from, to)
	o.Longest, o.Stalled = max(o.Longest, gaps.Longest), max(o.Stalled, gaps.Stalled)
}

// stallMargin is by how much a stall may exceed that of the other daemon.
const stallMargin = 2 * time.Second

// worseThan names the criteria by which o is worse than other.
func (o outcome) worseThan(other outcome) []string {
	var reasons []string
	for reason, applies := range map[string]bool{
		"quorum lost":          o.lostQuorum && !other.lostQuorum,
		"healthy node evicted": o.lostMember && !other.lostMember,
		"exit or client error": o.failed && !other.failed,
		"longest gap":          o.Longest > other.Longest+stallMargin,
		"time stalled":         o.Stalled > other.Stalled+stallMargin,
	} {
		if applies {
			reasons = append(reasons, reason)
		}
	}
	slices.Sort(reasons)
	return reasons
}

// losses names what went wrong apart from stalls.
func (o outcome) losses() []string { return o.worseThan(outcome{Gaps: o.Gaps}) }

func (o outcome) String() string {
	return strings.Join(append([]string{o.Gaps.String()}, o.losses()...), ", ")
}

func TestOutcome(t *testing.T) {
	const steady = "2000 delivered 1\n3000 delivered 2\n4000 delivered 3\n"
	rate := func(output string) (o outcome) {
		o.add(parseEvents(output), []int{1, 2}, time.Second, 5*time.Second)
		return o
	}
	for output, want := range map[string]string{
		steady + "500 quorate 0\n2000 members 6\n6000 error 2\n4000 members 1": "",

		steady + "2000 quorate 0\n2001 quorate 1\n": "quorum lost",
		steady + "2000 members 10\n":                "healthy node evicted",
		steady + "4500 error 2\n":                   "exit or client error",
		"3000 delivered 1\n":                        "time stalled",
		"":                                          "longest gap, time stalled",
	} {
		o := rate(output)
		if got := strings.Join(o.worseThan(rate(steady)), ", "); got != want || o.worseThan(o) != nil {
			t.Errorf("%q is worse by %q, want %q", output, got, want)
		}
	}
}
