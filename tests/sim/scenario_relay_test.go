//go:build system

package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// stallLimit is the longest interruption that a path failure may cause.
const stallLimit = 1500 * time.Millisecond

// idleKnet is a knet cluster that sends only when a test says so.
func idleKnet(nodes, tokenMs int) Plan {
	p := quiet(nodes)
	p.setTokens(tokenMs)
	p.Transport, p.Links, p.ClientStep, p.SpyEvery = "knet", 1, 100*time.Hour, 100*time.Hour
	return p
}

// roundTrip sends a message from a node, and returns how long it takes to reach all that run.
func (c *Cluster) roundTrip(from *host) time.Duration {
	want, begin := c.delivered, c.world.Now()
	for _, h := range c.hosts {
		if h.up() {
			want++
		}
	}
	from.proc.loop.Input(from.proc.spy.send)
	c.runUntil(c.bound(), func() bool { return c.delivered >= want })
	return c.world.Now().Sub(begin)
}

// longestRoundTrip lets the nodes send in turn for a while, with a pause after each message.
func (c *Cluster) longestRoundTrip(d, pause time.Duration) (longest time.Duration) {
	for end, i := c.world.Now().Add(d), 0; c.world.Now() < end; i++ {
		if h := c.hosts[i%len(c.hosts)]; h.up() {
			longest = max(longest, c.roundTrip(h))
			c.run(pause)
		}
	}
	return longest
}

func bothWays(pairs ...[]int) *Fault {
	f := &Fault{}
	for _, p := range pairs {
		f.Groups = append(f.Groups, p, []int{p[1], p[0]})
	}
	return f
}

// Guards the ring against broken paths that a third node can bridge, whatever the token timeout and the load.
func TestRelayMasksPartialPartitions(t *testing.T) {
	for name, cuts := range map[string]*Fault{
		"pair":     bothWays([]int{1, 2}),
		"diagonal": bothWays([]int{1, 3}),
		"one way":  {Groups: [][]int{{1, 2}}},
		"backward": {Groups: [][]int{{2, 1}}},
		"square":   bothWays([]int{1, 2}, []int{3, 4}),
		"star":     bothWays([]int{2, 3}, []int{2, 4}, []int{3, 4}),
		"late hub": bothWays([]int{1, 2}, []int{1, 3}, []int{2, 3}),
	} {
		for _, load := range []struct {
			tokenMs, silenceMs int
			pause              time.Duration
		}{{4300, 0, 0}, {4300, 1000, time.Second}, {30000, 0, 1300 * time.Millisecond}} {
			t.Run(fmt.Sprint(name, "/", load), func(t *testing.T) {
				p := idleKnet(4, load.tokenMs)
				p.SilenceMs = load.silenceMs
				scenario(t, p, func(c *Cluster) {
					before, heal := c.configurations, c.silence(nil, cuts)
					stall := c.longestRoundTrip(20*time.Second, load.pause)
					heal()
					if stall = max(stall, c.longestRoundTrip(3*time.Second, load.pause)); stall >= stallLimit || c.configurations != before {
						t.Errorf("longest stall %v, %d new configurations", stall, c.configurations-before)
					}
				})
			})
		}
	}
}

// Node 1 has only link 0 left, and node 2 only link 1.
func TestRelayAcrossLinks(t *testing.T) {
	p := idleKnet(3, 3650)
	p.Links = 2
	scenario(t, p, func(c *Cluster) {
		before := c.configurations
		c.hosts[0].card.SetInterface(1, false)
		c.hosts[1].card.SetInterface(0, false)
		if stall := c.longestRoundTrip(20*time.Second, 0); stall >= stallLimit || c.configurations != before {
			t.Errorf("longest stall %v, %d new configurations", stall, c.configurations-before)
		}
	})
}

// Either of the two possible relays dies, and is the only node to leave.
func TestDeathOfTheRelay(t *testing.T) {
	for _, victim := range []int{2, 3} {
		for _, how := range []struct {
			guardians bool
			silenceMs int
		}{{false, 0}, {true, 0}, {false, 1000}} {
			p := idleKnet(4, 4300)
			p.Guardians, p.SilenceMs = how.guardians, how.silenceMs
			scenario(t, p, func(c *Cluster) {
				c.silence(nil, bothWays([]int{1, 2}))
				c.longestRoundTrip(5*time.Second, 0)
				from := c.micros(c.world.Now())
				c.hosts[victim].proc.kill(map[bool]string{true: "kill", false: "power cut"}[how.guardians])
				c.run(30 * time.Second)
				for _, h := range c.hosts {
					if h.up() && (installed(h, from) != 1 || len(h.proc.spy.nodes) != 3) {
						t.Errorf("%+v: %v has had %d rings: %s", how, h, installed(h, from), c.states())
					}
				}
			})
		}
	}
}

// A C node is no relay, and the ends of a chain of four have no common neighbour. The clique rule applies.
func TestWithoutARelay(t *testing.T) {
	for name, row := range map[string]struct {
		nodes int
		c     []int
		own   []string
		cuts  *Fault
	}{
		"chain":     {nodes: 4, cuts: bothWays([]int{1, 3}, []int{1, 4}, []int{2, 4})},
		"relay off": {nodes: 3, own: []string{"", "", "knet_relay: off"}, cuts: bothWays([]int{1, 2})},
		"C node":    {nodes: 3, c: []int{3}, cuts: bothWays([]int{1, 2})},
	} {
		t.Run(name, func(t *testing.T) {
			p := idleKnet(row.nodes, 1000)
			p.CRules, p.Own = row.c, row.own
			scenario(t, p, func(c *Cluster) {
				c.silence(nil, row.cuts)
				c.run(20 * time.Second)
				late := c.micros(c.world.Now())
				c.run(20 * time.Second)
				if h := c.hosts[0]; len(h.proc.spy.nodes) == row.nodes || row.c == nil && (installed(h, late) > 0 || len(h.proc.spy.nodes) != row.nodes-1) {
					t.Errorf("%d late rings: %s", installed(h, late), c.states())
				}
			})
		})
	}
}

// A node loses all packets for 0.3 s, at every phase of the token hold. Delivery resumes with the network.
func TestShortOutage(t *testing.T) {
	for _, transport := range []string{"knet", "udpu"} {
		p := idleKnet(3, 30000)
		p.Transport = transport
		scenario(t, p, func(c *Cluster) {
			before := c.configurations
			for i := range 36 {
				victim, sender := c.hosts[i%3], c.hosts[i/3%3]
				// The outage begins just as the representative releases the token, or in the middle of the hold.
				if c.run(2 * time.Second); i/9%2 == 0 {
					released := false
					c.catch(c.hosts[0], wire.TypeToken, func() { released = true })
					for !released {
						c.run(100 * time.Microsecond)
					}
				}
				set := func(down bool) { c.cutAll(victim, true, true, down) }
				if i >= 18 && transport == "knet" {
					set = func(down bool) { victim.card.SetInterface(0, !down) } // takes the links down at once, as a reject does
				}
				set(true)
				c.world.After(300*time.Millisecond, func() { set(false) })
				c.run(time.Duration(i%2) * 400 * time.Millisecond)
				if stall := c.roundTrip(sender); stall >= time.Second {
					t.Errorf("%s, outage %d: stalled for %v", transport, i, stall)
				}
			}
			if c.configurations != before {
				t.Errorf("%s: the membership has changed", transport)
			}
		})
	}
}

// A C representative ignores the probes of a stall, so only another TOKEN_HOLD_CANCEL ends its hold.
func TestLostHoldCancel(t *testing.T) {
	p := idleKnet(3, 30000)
	p.Transport, p.CRules = "udpu", []int{1}
	scenario(t, p, func(c *Cluster) {
		c.run(2 * time.Second)
		released, sender := false, c.hosts[1]
		c.catch(c.hosts[0], wire.TypeToken, func() { released = true })
		c.runUntil(time.Minute, func() bool { return released })
		c.run(500 * time.Millisecond)
		c.cutAll(sender, true, true, true)
		c.world.After(300*time.Millisecond, func() { c.cutAll(sender, true, true, false) })
		if stall := c.roundTrip(sender); stall >= time.Second {
			t.Errorf("stalled for %v", stall)
		}
	})
}

// Idle partitions merge as soon as the network is back, although their tokens are held for seconds.
func TestIdlePartitionsMerge(t *testing.T) {
	scenario(t, idleKnet(4, 30000), func(c *Cluster) {
		for i := range 5 {
			heal := c.partition(nil, &Fault{Groups: [][]int{{1, 2}, {3, 4}}})
			c.run(100*time.Second + time.Duration(i)*1234*time.Millisecond)
			if heal(); c.formed() || !c.runUntil(time.Second, c.formed) {
				t.Fatalf("no merge within a second: %s", c.states())
			}
		}
	})
}
