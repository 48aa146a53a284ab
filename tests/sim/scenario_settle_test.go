//go:build system

package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Guards the service of a cluster in which not all nodes hear each other: rings must not fall apart without end. The nodes agree on
// who is out, stay with that, and come together when the network is whole.
func TestPartialNetworksSettle(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	for _, shape := range []struct {
		name string
		most int      // new rings of a node: a second one costs the service a second interruption
		cuts [][2]int // the second does not hear the first
	}{
		{"pair", 1, [][2]int{{1, 2}, {2, 1}}},
		{"upper pair", 1, [][2]int{{3, 4}, {4, 3}}},
		{"one way", 1, [][2]int{{1, 2}}},
		{"other way", 2, [][2]int{{4, 1}}},
		{"mute", 2, [][2]int{{1, 2}, {1, 3}, {1, 4}}},
		{"deaf", 2, [][2]int{{2, 1}, {3, 1}, {4, 1}}},
		{"chain", 3, [][2]int{{1, 3}, {3, 1}, {1, 4}, {4, 1}, {2, 4}, {4, 2}}}, // a third one with one seed in 15
		{"star", 2, [][2]int{{2, 3}, {3, 2}, {2, 4}, {4, 2}, {3, 4}, {4, 3}}},
	} {
		for _, silenceMs := range []int{0, 1000} {
			t.Run(fmt.Sprintf("%s/%d ms", shape.name, silenceMs), func(t *testing.T) {
				p := quiet(4)
				p.SilenceMs = silenceMs
				scenario(t, p, func(c *Cluster) {
					groups := make([][]int, 0, len(shape.cuts))
					for _, cut := range shape.cuts {
						groups = append(groups, cut[:])
					}
					from := c.micros(c.world.Now())
					heal := c.silence(nil, &Fault{Groups: groups})
					c.run(30 * time.Second)
					late := c.micros(c.world.Now())
					c.run(30 * time.Second)
					for _, h := range c.hosts {
						all, last := installed(h, from), installed(h, late)
						t.Logf("%v: %d new rings", h, all)
						if all > shape.most || last > 0 {
							t.Errorf("%v: %d new rings, %d of them in the last 30 s", h, all, last)
						}
					}
					heal()
					if !c.runUntil(2*time.Second, c.formed) {
						t.Errorf("no common ring 2 s after the network is whole: %s", c.states())
					}
				})
			})
		}
	}
}

// Guards who may come back while others are still kept apart: nobody invites them by MERGE_DETECT then.
func TestPartialNetworkHealsInParts(t *testing.T) {
	p := quiet(5)
	p.SpyEvery = time.Hour
	scenario(t, p, func(c *Cluster) {
		for _, h := range c.hosts {
			h.slots[0].quiet = true // messages of another ring would do
		}
		first, second := &Fault{Groups: [][]int{{4, 5}, {5, 4}}}, &Fault{Groups: [][]int{{1, 2}, {2, 1}}}
		healFirst, healSecond := c.silence(nil, first), c.silence(nil, second)
		for _, step := range []struct {
			heal func()
			ring []uint32
		}{{func() {}, []uint32{1, 3, 4}}, {healFirst, []uint32{1, 3, 4, 5}}, {healSecond, []uint32{1, 2, 3, 4, 5}}} {
			step.heal()
			c.run(5 * time.Second)
			if got := c.hosts[0].proc.spy.nodes; fmt.Sprint(got) != fmt.Sprint(step.ring) {
				t.Errorf("the ring is %v, not %v", got, step.ring)
			}
		}
	})
}

// Guards a ring whose member comes back from a pause while not all hear each other. It does not know yet whom the others refuse, and must
// not let that node in again and again.
func TestPauseInAPartialNetwork(t *testing.T) {
	for name, cuts := range map[string][][]int{"pair": {{1, 7}, {7, 1}}, "one way": {{1, 7}}, "other way": {{7, 1}}} {
		t.Run(name, func(t *testing.T) {
			scenario(t, quiet(7), func(c *Cluster) {
				c.silence(nil, &Fault{Groups: cuts})
				c.run(20 * time.Second)
				from := c.micros(c.world.Now())
				c.pauseFor(c.hosts[4], 1900*time.Millisecond)
				c.run(20 * time.Second)
				for _, h := range c.hosts {
					if n := installed(h, from); n > 3 {
						t.Errorf("%v: %d new rings", h, n)
					}
				}
			})
		})
	}
}

// Guards the others when a node comes back that both sides of a missing path hear. It cannot be on both rings, and must not tear them apart
// in turn until it knows that (simulation, seed 5003644 of partial networks).
func TestRestartInAPartialNetwork(t *testing.T) {
	harness.Require(t, harness.Long)
	t.Parallel()
	for away := time.Second; away < 3*time.Second; away += 250 * time.Millisecond {
		t.Run(away.String(), func(t *testing.T) {
			scenario(t, quiet(6), func(c *Cluster) {
				c.silence(nil, &Fault{Groups: [][]int{{3, 4}, {4, 3}}})
				c.run(20 * time.Second)
				from := c.micros(c.world.Now())
				back := c.killNow(c.hosts[5], &Fault{})
				c.run(away)
				back()
				c.run(20 * time.Second)
				for _, h := range c.hosts {
					if n := installed(h, from); n > 12 {
						t.Errorf("%v: %d new rings", h, n)
					}
				}
			})
		})
	}
}

// Guards the others from a node that has just started and that they hear, while it hears none of them, or only one. It does not know whom it
// misses, and cannot say so (simulation, seed 7100485 of partial networks).
func TestDeafNewcomer(t *testing.T) {
	for i := range 6 {
		p, hears := quiet(5), i%3
		p.NoQuarantine = i >= 3
		t.Run(fmt.Sprintf("hears %d, quarantine %t", hears, !p.NoQuarantine), func(t *testing.T) {
			scenario(t, p, func(c *Cluster) {
				back := c.killNow(c.hosts[4], &Fault{})
				c.run(5 * time.Second)
				c.silence(nil, &Fault{Groups: [][]int{{1, 5}, {2, 5}, {3, 5}, {4, 5}}[hears:]})
				back()
				c.run(5 * time.Second)
				from := c.micros(c.world.Now())
				c.run(time.Minute)
				for _, h := range c.hosts {
					if n := installed(h, from); n > 3 {
						t.Errorf("%v: %d new rings in a minute", h, n)
					}
				}
			})
		})
	}
}

// Guards a cluster with a new node that one of the others does not list yet. Over multicast that one is heard by all, so nobody else can
// know that it hears no token of the new node. They must leave the new node out, or no ring stands, and no reload is possible.
func TestNewNodeIsNotListedEverywhere(t *testing.T) {
	p := quiet(3)
	p.Transport = "udp"
	c := New(1, p, Options{LogLevel: -1})
	old := p
	old.Without = 3
	c.hosts[1].write(old.conf(2))
	c.Start()
	c.Clients()
	c.run(2 * time.Second) // node 2 has two_node, so it accepts no other node at first
	if !c.runUntil(p.Bound(), c.hosts[1].serves) {
		t.Fatalf("no ring stands: %s", c.states())
	}
	c.hosts[1].write(p.conf(2))
	if !c.runUntil(p.Bound(), func() bool { return c.informed() && c.formed() }) {
		t.Errorf("no common ring after a reload: %s", c.states())
	}
}
