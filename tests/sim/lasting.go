package sim

import (
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/net/simnet"
)

// startLasting starts faults of the catalogue. They last until Heal.
func (c *Cluster) startLasting(list []fault.Fault) {
	for _, from := range c.hosts {
		for _, to := range c.hosts {
			conditions := c.Plan.Calm
			for _, f := range list {
				if f.Affects(int(from.id), int(to.id)) {
					degrade(&conditions, f)
				}
			}
			c.net.SetDirection(from.id, to.id, &conditions)
		}
	}
	for _, f := range list {
		c.faults["lasting: "+string(f.Kind)]++
		c.log(nil, "fault", "%v", f)
		if f.Node != fault.AllNodes {
			c.afflict(c.hosts[f.Node-1], f)
		}
	}
}

// degrade adds a fault to the conditions of a path.
func degrade(c *simnet.Conditions, f fault.Fault) {
	switch f.Kind {
	case fault.Loss:
		c.Loss += (1 - c.Loss) * f.Percent / 100
	case fault.Delay:
		c.Delay += f.Delay
	case fault.Jitter:
		c.Reorder, c.ReorderBy = 1, c.ReorderBy+f.Delay
	case fault.Saturated: // the queue is always full, and drops the excess
		c.Delay += f.Delay
		c.Loss += (1 - c.Loss) * (1 - 100/f.Percent)
	}
}

// afflict starts what a fault does to a host.
func (c *Cluster) afflict(h *host, f fault.Fault) {
	switch f.Kind {
	case fault.Flap:
		c.repeat(f.Period, func() {
			c.cutAll(h, true, true, true)
			c.world.After(f.Down, func() { c.cutAll(h, true, true, false) })
		})
	case fault.SlowCPU:
		c.repeat(f.Period, func() { c.pauseFor(h, f.Down) })
	case fault.HungDisk:
		h.diskTime = time.Hour
	case fault.Clone:
		c.startClone(h, f.SameAddress)
	case fault.Narrow:
		rate := f.BitsPerSecond / 8
		link := simnet.Bottleneck{Rate: rate, Limit: max(int(float64(rate)*f.Delay.Seconds()), 2*simnet.DefaultMTU)}
		h.card.SetBottlenecks(link, link)
	}
}

// repeat calls fn now and at an interval, until Heal.
func (c *Cluster) repeat(interval time.Duration, fn func()) {
	if !c.final {
		fn()
		c.world.After(interval, func() { c.repeat(interval, fn) })
	}
}
