//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem/srp"
)

func withTwoNode(t *testing.T, test func(t *testing.T, c *Cluster)) {
	for _, name := range []string{"knet", "udpu", "udp"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := quiet(2)
			p.Transport, p.TwoNode, p.Guardians, p.TokenMs = name, true, true, []int{3000, 3000}
			c := New(1, p, Options{LogLevel: -1})
			if c.Start(); !c.runUntil(c.bound(), c.formed) {
				t.Fatalf("no ring forms: %s", c.states())
			}
			test(t, c)
		})
	}
}

// The original of node 2 has continued alone, and node 1 starts while a clone has its address.
func TestOneOfTwoNodesJoinsNoClone(t *testing.T) {
	withTwoNode(t, func(t *testing.T, c *Cluster) {
		peer, original := c.hosts[0], c.hosts[1]
		peer.proc.kill("power cut")
		c.run(time.Minute)
		twin := c.clone(original, true)
		c.attractAll(twin)
		peer.boot()
		outage := func(d time.Duration) func() {
			return func() {
				peer.card.SetInterface(0, false)
				c.run(d)
				peer.card.SetInterface(0, true)
			}
		}
		restart := func() {
			for range 30 { // at different moments of the original's schedule
				peer.proc.kill("power cut")
				peer.boot()
				if c.run(3100 * time.Millisecond); len(peer.proc.spy.nodes) > 1 {
					return
				}
			}
			c.run(time.Second)
		}
		for _, step := range []struct {
			name   string
			action func()
		}{
			{"a restart", restart},
			{"a short outage", outage(2 * time.Second)},
			{"a long outage", outage(3 * time.Minute)},
			{"a pause of the original", func() { c.pauseFor(original, 10*time.Second) }},
		} {
			step.action()
			if c.runUntil(20*time.Second, func() bool { return len(peer.proc.spy.nodes) > 1 }) {
				t.Fatalf("node 1 joins the clone after %s", step.name)
			}
		}
		twin.proc.kill("clone removed")
		if c.attractAll(original); !c.runUntil(130*time.Second, c.formed) {
			t.Errorf("no ring forms without the clone: %s", c.states())
		}
	})
}

// A new node stops in the gather and in the recovery of its merge. The members must not wait for the consensus timeout.
func TestCandidateStopsDuringAMerge(t *testing.T) {
	onEachTransport(t, func(t *testing.T, p Plan) {
		scenario(t, p, func(c *Cluster) {
			h, member := c.hosts[2], c.hosts[0]
			h.proc.kill("kill")
			c.run(c.bound())
			for state, entered := range []func(srp.Stats) uint64{
				func(s srp.Stats) uint64 { return s.GatherEntered }, func(s srp.Stats) uint64 { return s.RecoveryEntered },
			} {
				h.boot()
				c.run(100 * time.Microsecond) // it forms a ring alone
				observer := []*host{member, h}[state].proc.node.Driver()
				before := entered(observer.Stats().SRP)
				c.runUntil(c.bound(), func() bool { return entered(observer.Stats().SRP) > before })
				h.proc.loop.Input(func() { h.proc.node.Driver().Leave() })
				c.run(time.Microsecond)
				h.proc.kill("kill")
				if c.run(300 * time.Millisecond); !member.serves() {
					t.Errorf("a stop in step %d stalls the members: %s", state, c.states())
				}
				c.run(5 * time.Second)
			}
		})
	})
}

// The survivor of a crash has no majority. That is no reason to avoid the next merge.
func TestMinorityReadmitsACrashedNode(t *testing.T) {
	p := quiet(2)
	p.Guardians = true
	scenario(t, p, func(c *Cluster) {
		survivor, h := c.hosts[0], c.hosts[1]
		notifier := h.proc.guardian
		h.proc.kill("kill")
		notifier.speak()
		c.run(100 * time.Millisecond)
		ring := survivor.proc.spy.ring
		notifier.speak()
		if c.run(100 * time.Millisecond); len(survivor.proc.spy.nodes) != 1 || survivor.proc.spy.ring != ring {
			t.Errorf("after a repeated notification, ring %v has become: %s", ring, c.states())
		}
		if h.boot(); !c.runUntil(500*time.Millisecond, c.formed) {
			t.Errorf("%v has not rejoined: %s", h, c.states())
		}
	})
}

// A restarted daemon stops again at about the time of its acceptance. Its earlier JOINs must not start a merge.
func TestStopDuringVetting(t *testing.T) {
	withTwoNode(t, func(t *testing.T, c *Cluster) {
		h, survivor := c.hosts[0], c.hosts[1]
		stop := func() {
			c.leave(h, &Fault{})
			c.runUntil(c.bound(), func() bool { return !h.up() })
		}
		for runs := time.Second; runs < 1600*time.Millisecond; runs += 10 * time.Millisecond {
			stop()
			h.boot()
			c.run(runs)
			stop()
			if c.run(300 * time.Millisecond); !survivor.serves() {
				t.Errorf("a stop after %v stalls the other node: %s", runs, c.states())
			}
			if h.boot(); !c.runUntil(c.bound(), c.formed) {
				t.Fatalf("no ring forms: %s", c.states())
			}
		}
	})
}
