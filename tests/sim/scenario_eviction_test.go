//go:build system

package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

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
