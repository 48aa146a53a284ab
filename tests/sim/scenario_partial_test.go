//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/tests/history"
)

// losses counts how often a node has said that it is not quorate any more, in steps from the given one on.
func losses(h *host, from int) (n int) {
	quorate := true
	for _, s := range h.proc.spy.life.Steps[from:] {
		if s.Kind == history.LifeQuorum {
			if quorate && !s.Quorate {
				n++
			}
			quorate = s.Quorate
		}
	}
	return n
}

// Guards the rest of a cluster against a node between two parts, and against itself: it has lost its ring to the others, and must
// say at once that it has no quorum. The judge knows the bound.
func TestTwoDoNotHearEachOther(t *testing.T) {
	for _, nodes := range []int{3, 4, 5} {
		scenario(t, quiet(nodes), func(c *Cluster) {
			c.cutBothWays(c.hosts[0], &Fault{To: 2})
			c.run(time.Minute)
		})
	}
}

// Guards against waiting for timers: a node that hears all others, and is not heard, must know at once that they have formed a ring
// without it.
func TestMuteNodeHearsOfItsLoss(t *testing.T) {
	for mute := range 4 {
		c := scenario(t, quiet(4), func(c *Cluster) {
			c.mute(c.hosts[mute], nil)
			c.run(20 * time.Second)
		})
		rules := c.Plan.rules()
		rules.Stale = 200 * time.Millisecond
		for _, v := range history.CheckQuorum(c.lives, rules) {
			t.Errorf("node %d is mute: %v", mute+1, v)
		}
	}
}

// Guards the quorum of a majority: a node that was cut off comes back from a ring of its own, and the others hear of that in the
// middle of whatever they do. They have lost nothing that they need.
func TestStrangersCostNoQuorum(t *testing.T) {
	scenario(t, quiet(5), func(c *Cluster) {
		var from []int
		for _, h := range c.hosts {
			from = append(from, len(h.proc.spy.life.Steps))
		}
		for i := range 12 {
			h := c.hosts[4]
			c.cutAll(h, true, true, true)
			c.run(time.Duration(2100+100*i) * time.Millisecond)
			c.cutAll(h, true, true, false)
			c.run(time.Duration(300*i) * time.Millisecond)
		}
		for i, h := range c.hosts[:4] {
			if n := losses(h, from[i]); n > 0 {
				t.Errorf("%v has lost its quorum %d times", h, n)
			}
		}
		if losses(c.hosts[4], from[4]) == 0 {
			t.Error("node 5 has never been alone: this test shows nothing")
		}
	})
}

// Guards the quorum against a member that goes when another one comes: neither is enough without the other.
func TestOneComesAsAnotherGoes(t *testing.T) {
	scenario(t, quiet(3), func(c *Cluster) {
		for range 5 {
			c.cutAll(c.hosts[2], true, true, true)
			c.run(5 * time.Second)
			c.cutAll(c.hosts[2], true, true, false)
			c.cutAll(c.hosts[1], true, true, true)
			// Clients that ask learn of each loss, those that follow only of one that lasts.
			if c.runUntil(5*time.Second, func() bool { return !c.hosts[0].proc.node.Router().Quorum().Quorate }) {
				t.Error("node 1 has lost its quorum")
			}
			c.cutAll(c.hosts[1], true, true, false)
			if !c.runUntil(c.bound(), c.formed) {
				t.Fatalf("no common ring: %s", c.states())
			}
		}
	})
}

// Guards the numbers of rings against a frame that uses them up: the lowest node, which forms the next ring, is started anew.
func TestForgedRingNumber(t *testing.T) {
	scenario(t, quiet(3), func(c *Cluster) {
		forged := wire.Join{Header: wire.Header{NodeID: 3}, SystemFrom: 3, RingSeq: 1<<64 - 5, Proc: []totem.NodeID{1, 2, 3}}
		for to := totem.NodeID(1); to <= 2; to++ {
			c.hosts[2].proc.end.Send([]transport.Packet{{To: to, Frame: forged.Append(nil)}})
		}
		c.run(5 * time.Second)
		for range 2 {
			c.hosts[0].proc.kill("kill")
			c.run(5 * time.Second)
			c.hosts[0].boot()
			if !c.runUntil(c.bound(), c.formed) {
				t.Fatalf("no common ring: %s", c.states())
			}
		}
	})
}
