//go:build system

package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// TestLargePlans runs the rings of 256 nodes, which take minutes.
func TestLargePlans(t *testing.T) {
	if harness.Has(harness.Long) {
		runPlans(t, "testdata/large/*.plan")
	}
}

// Guards large rings against storms of JOINs: many nodes that start at once become one ring, and five that die at once are out in the
// time that token and consensus take.
func TestLargeRings(t *testing.T) {
	sizes := []int{64}
	if harness.Has(harness.Long) {
		sizes = append(sizes, 128, 512)
	}
	for _, nodes := range sizes {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			p := quiet(nodes)
			p.Groups = (nodes + ipcmsg.CPGMembersMax - 1) / ipcmsg.CPGMembersMax
			p.ClientStep, p.SpyEvery, p.SendJoinMs = 10*time.Second, time.Second, min(nodes, 100)
			scenario(t, p, func(c *Cluster) {
				t.Logf("%d nodes are one ring after %v", nodes, c.world.Now().Sub(c.begin))
				from := c.world.Now()
				for i := range 5 {
					c.hosts[i*nodes/5].proc.kill("power cut")
				}
				out := func() bool {
					for _, h := range c.hosts {
						if h.up() && len(h.proc.spy.nodes) != nodes-5 {
							return false
						}
					}
					return true
				}
				if !c.runUntil(10*time.Second, out) {
					t.Fatalf("the dead are not out: %.500s", c.states())
				}
				t.Logf("five that die at once are out after %v", c.world.Now().Sub(from))
			})
		})
	}
}
