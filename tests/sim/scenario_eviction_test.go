//go:build system

package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/history"
)

// stepCounts marks the present in the history of each node.
func (c *Cluster) stepCounts() (from []int) {
	for _, h := range c.hosts {
		from = append(from, len(h.proc.spy.life.Steps))
	}
	return from
}

// notifiedFirst reports whether a loss of quorum precedes all deliveries after the next transitional configuration.
func notifiedFirst(steps []history.Step) bool {
	changed := false
	for _, s := range steps {
		changed = changed || s.Kind == history.LifeTransitional
		if inquorate(s) || changed && s.Kind == history.LifeDeliver {
			return inquorate(s)
		}
	}
	return false
}

// The minority also loses the frames that arrive meanwhile, like suspended virtual machines.
func TestEvictedNodesAreNotified(t *testing.T) {
	for _, minority := range [][]int{{0}, {2}, {0, 3}} {
		t.Run(fmt.Sprint(minority), func(t *testing.T) {
			scenario(t, quiet(2*len(minority)+1), func(c *Cluster) {
				from := c.stepCounts()
				for _, i := range minority {
					c.hosts[i].proc.stand()
					c.cutAll(c.hosts[i], true, true, true)
				}
				c.run(4 * time.Second)
				for _, i := range minority {
					c.cutAll(c.hosts[i], true, true, false)
					c.hosts[i].proc.goOn()
				}
				c.run(4 * time.Second)
				for i, h := range c.hosts {
					switch evicted := slices.Contains(minority, i); {
					case evicted && !notifiedFirst(h.proc.spy.life.Steps[from[i]:]):
						t.Errorf("%v delivers before it reports the loss of quorum", h)
					case !evicted && losses(h, from[i]) > 0:
						t.Errorf("%v has lost quorum", h)
					}
				}
			})
		})
	}
}

// Node 1 needs the vote of a daemon that restarts at once, while or after node 3 is declared failed.
func TestRestartCostsNoQuorum(t *testing.T) {
	for _, after := range []time.Duration{0, 1500 * time.Millisecond, 4 * time.Second} {
		scenario(t, quiet(3), func(c *Cluster) {
			from := c.stepCounts()
			c.hosts[2].proc.kill("power cut")
			c.run(after)
			c.hosts[1].proc.kill("kill")
			c.run(100 * time.Millisecond)
			c.hosts[1].boot()
			if c.run(5 * time.Second); losses(c.hosts[0], from[0]) > 0 {
				t.Errorf("restart after %v: node 1 has lost quorum", after)
			}
		})
	}
}

// sbd reads the quorum from Pacemaker's CIB, whose updates are CPG messages. So an evicted node has to deliver, although it
// still reaches a member of a ring that it cannot join.
func TestEvictedNodeOfMixedRingDelivers(t *testing.T) {
	for _, tc := range []struct {
		cNodes []int
		cuts   [][]int
	}{
		{[]int{2}, [][]int{{1, 3}, {3, 1}}},
		{[]int{3}, [][]int{{1, 2}, {2, 1}}},
		{[]int{1}, [][]int{{3, 1}}},
		{[]int{1, 2}, [][]int{{1, 3}}},
	} {
		t.Run(fmt.Sprint(tc), func(t *testing.T) {
			p := onKnet(3, tc.cNodes...)
			p.Transport, p.SpyEvery, p.ClientStep = "udpu", time.Second, time.Second
			scenario(t, p, func(c *Cluster) {
				repair := c.silence(nil, &Fault{Groups: tc.cuts})
				if waited := c.longestUnrecordedLoss(40 * time.Second); waited > consensusOf(p.TokenMs[0]) {
					t.Errorf("a node has no lasting ring %v after its loss of quorum", waited)
				}
				if repair(); !c.runUntil(6*time.Second, c.formed) {
					t.Errorf("no readmission: %s", c.states())
				}
			})
		})
	}
}

// An interface that is down gets token + consensus, like any other outage.
func TestShortInterfaceOutageEvictsNobody(t *testing.T) {
	scenario(t, quiet(3), func(c *Cluster) {
		h, from := c.hosts[2], c.stepCounts()
		h.card.SetInterface(simnet.AllLinks, false)
		c.run(1800 * time.Millisecond)
		h.card.SetInterface(simnet.AllLinks, true)
		if c.run(3 * time.Second); slices.ContainsFunc(h.proc.spy.life.Steps[from[2]:], smallerThan(3)) {
			t.Errorf("%v was evicted", h)
		}
	})
}

// longestUnrecordedLoss runs the cluster, and returns the longest time that one of our nodes has needed after a loss of quorum
// until it had a ring for long enough to elect a Pacemaker DC and update the CIB.
func (c *Cluster) longestUnrecordedLoss(d time.Duration) (longest time.Duration) {
	const step, needed = 50 * time.Millisecond, 2 * time.Second
	waited, served := make([]time.Duration, len(c.hosts)), make([]time.Duration, len(c.hosts))
	for range d / step {
		c.run(step)
		for i, h := range c.hosts {
			switch {
			case h.cRules || h.proc.watcher.last.Quorate:
				waited[i], served[i] = 0, 0
			case served[i] >= needed:
			case h.serves():
				served[i] += step
			default:
				waited[i], served[i] = waited[i]+served[i]+step, 0
				longest = max(longest, waited[i])
			}
		}
	}
	return longest
}
