//go:build system

package witness

import (
	"cmp"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

const (
	failoverLimit = 20 * time.Second
	// voteWait is how long a site without quorum waits before it counts the vote. It adds to both times after a second failure.
	voteWait = token*13/5 + 250*time.Millisecond
	// faultDuration outlasts a lease, so that a wrong takeover shows.
	faultDuration = 25 * time.Second
)

var (
	selected = flag.String("cases", "", "run the cases of TestFaults that match this regular expression, such as 'drop AB,BA on B'")
	clusters = flag.Int("clusters", 4, "the most clusters of each size that TestFaults runs at once")
)

// sample has the cases that run without the tag long, by the size of a site.
var sample = map[int]string{1: "^drop AB,BA on B|drops xW,Wx on", 2: "^off A on A"}

func TestFaults(t *testing.T) {
	requirePeers(t)
	t.Parallel()
	for size := 1; size <= 2; size++ {
		t.Run(fmt.Sprintf("%dand%[1]d", size), func(t *testing.T) {
			t.Parallel()
			harness.Admit(t) // one share for all its clusters, which are idle for most of a case
			pattern, err := regexp.Compile(cmp.Or(*selected, harness.Pick(harness.Long, sample[size], "")))
			harness.Must(t, err)
			cases := slices.DeleteFunc(table(), func(f faultCase) bool { return !pattern.MatchString(f.String()) })
			queue := make(chan faultCase, len(cases))
			for _, f := range cases {
				queue <- f
			}
			close(queue)
			for i := range min(*clusters, len(cases)) {
				t.Run(fmt.Sprint("cluster", i), func(t *testing.T) {
					t.Parallel()
					c := startInTurn(t, size)
					for f := range queue {
						c.play(f)
					}
				})
			}
		})
	}
}

// starting lets one cluster start at a time. A start is busy with keys and Pacemaker, and many would starve the running ones.
var starting sync.Mutex

func startInTurn(t *testing.T, size int) *cluster {
	starting.Lock()
	defer starting.Unlock()
	c := newCluster(t, size)
	c.addWitness(c.hosts['W'][0])
	return c
}

func (c *cluster) play(f faultCase) {
	c.subject, c.split = fmt.Sprintf("%d+%[1]d %q", len(c.members)/2, f), 0
	c.place(c.hosts[f.owner][0])
	c.t.Log("case", c.subject)
	start, before := now(), c.running()
	if f.prepare != nil {
		f.prepare(c)
	}
	injected, hadQuorum := now(), c.quorate()
	f.inject(c)
	var wait time.Duration
	if f.outcome == quorumMoves || f.outcome == voteMoves {
		wait = voteWait
	}
	c.pass(injected + faultDuration + wait - now())

	var serving []int
	switch f.outcome {
	case recovers, oneServes, bothServe:
		if err := c.poll(func() (err error) { serving, err = c.serving(); return err }); err != nil {
			c.errorf("no side serves: %v", err)
		} else if f.outcome == bothServe && !slices.Equal(serving, c.members) {
			c.errorf("only %v serve", serving)
		} else if f.outcome != recovers {
			c.checkUndisturbed(slices.DeleteFunc(slices.Clone(serving), func(id int) bool { return slices.Contains(c.hosts[f.paused], id) }), start, before)
		}
	case quorumMoves:
		if has := c.quorate(); len(has) == 0 || slices.Contains(hadQuorum, has[0]) {
			c.errorf("quorum has not moved: %v had it, and %v have it", hadQuorum, has)
		} else {
			c.t.Logf("%s: quorum has moved after %v, with a gap of %v", c.subject, c.views[has[0]].At-injected, c.views[has[0]].At-c.denied[hadQuorum[0]])
			injected = c.denied[hadQuorum[0]] // the job runs until its site gives up the vote
		}
	default:
		serving, _ = c.serving()
	}

	var failover time.Duration
	if i := slices.IndexFunc(c.runs[job], func(r run) bool { return r.first > injected }); i >= 0 {
		if failover = c.runs[job][i].first - injected; failover > failoverLimit+wait {
			c.errorf("the lock has failed over in %v, want at most %v", failover, failoverLimit+wait)
		}
	}
	if f.repair != nil {
		f.repair(c)
	}
	c.recover()
	c.checkKeys()
	c.t.Logf("result %s: served by %v, lock failover %.1f s, split brain %v", c.subject, serving, failover.Seconds(), c.split)
}

func (c *cluster) running() map[string]run {
	return map[string]run{resource: c.latest(resource), job: c.latest(job)}
}

func (c *cluster) quorate() []int {
	return slices.DeleteFunc(slices.Clone(c.members), func(id int) bool { return !c.views[id].Quorate })
}

// serving returns the nodes that serve, which must include a whole site.
func (c *cluster) serving() ([]int, error) {
	nodes := c.quorate()
	for _, site := range [][]int{c.hosts['A'], c.hosts['B']} {
		if !slices.ContainsFunc(site, func(id int) bool { return !slices.Contains(nodes, id) }) {
			if err := c.serves(nodes); err != nil {
				return nil, err
			}
			return nodes, nil
		}
	}
	return nil, fmt.Errorf("only %v have quorum", nodes)
}

// checkUndisturbed requires that the nodes have kept quorum since a time, and whatever ran on them then.
func (c *cluster) checkUndisturbed(nodes []int, since time.Duration, before map[string]run) {
	for _, id := range nodes {
		if c.denied[id] > since {
			c.errorf("n%d was without quorum after %v", id, c.denied[id]-since)
		}
	}
	for kind, old := range before {
		if r := c.latest(kind); slices.Contains(nodes, old.node) && r.id != old.id {
			c.errorf("the %s of n%d was restarted on n%d after %v", kind, old.node, r.node, r.first-since)
		}
	}
}
