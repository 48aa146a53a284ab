//go:build system

package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Each membership change is shorter than the failure detector's tolerance, but together they exceed it.
func TestRollingRestartStartsNoProbes(t *testing.T) {
	t.Parallel()
	p := quiet(16)
	p.Calm.Delay, p.ClientStep, p.SpyEvery = 2*time.Millisecond, time.Second, 200*time.Millisecond
	for i := range p.TokenMs {
		p.TokenMs[i] = 40_000
	}
	scenario(t, p, func(c *Cluster) {
		probes := 0
		c.opt.Mutant = &Mutant{Send: func(_ *proc, k transport.Packet) []transport.Packet {
			var h wire.Health // those of the route report no stall
			if len(k.Frame) > wire.HoldCancelLen && h.Parse(k.Frame[wire.HoldCancelLen:], false) && h.Stall > 0 {
				probes++
			}
			return []transport.Packet{k}
		}}
		for _, h := range c.hosts {
			c.leave(h, &Fault{})
			c.run(4 * time.Second)
			if h.reboot(); !c.runUntil(c.bound(), c.formed) {
				t.Fatalf("%v does not rejoin: %s", h, c.states())
			}
			if c.run(time.Second); probes > 0 {
				t.Fatalf("%d probes after the restart of %v", probes, h)
			}
		}
		c.hosts[3].proc.kill("power cut")
		if c.run(30 * time.Second); probes == 0 {
			t.Error("a failure starts no probes")
		}
	})
}
