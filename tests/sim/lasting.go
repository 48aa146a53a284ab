package sim

import (
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/net/simnet"
)

// episode is a cluster under faults of the catalogue.
type episode struct {
	*Cluster
	ended     bool
	unplugged map[*host]bool
	links     wires // those that the faults affect
}

func (c *episode) active() bool { return !c.ended && !c.final }

// repeat calls fn now and at an interval, while the episode lasts.
func (c *episode) repeat(interval time.Duration, fn func()) {
	c.Cluster.repeat(interval, func() {
		if c.active() {
			fn()
		}
	})
}

// after calls fn after a delay, unless the episode has ended.
func (c *episode) after(d time.Duration, fn func()) {
	c.world.After(d, func() {
		if c.active() {
			fn()
		}
	})
}

// end repairs the faults.
func (c *episode) end() {
	c.ended = true
	c.log(nil, "fault", "ends")
	c.net.Heal()
	for _, h := range c.hosts {
		for _, to := range c.hosts {
			c.net.SetDirection(h.id, to.id, nil)
		}
		h.card.SetBottlenecks(simnet.Bottleneck{}, simnet.Bottleneck{})
		if h.diskTime = 0; h.up() {
			h.proc.endStall()
			h.proc.goOn()
		}
	}
}

// startLasting starts faults of the catalogue. They last until the episode ends, or until Heal.
func (c *Cluster) startLasting(list []fault.Fault) *episode {
	e := &episode{Cluster: c, unplugged: map[*host]bool{}, links: c.net.on(c.Plan.Scenario.Link)}
	for _, from := range c.hosts {
		for _, to := range c.hosts {
			conditions := c.Plan.Calm
			for _, f := range list {
				if f.Blocks(0, int(from.id), int(to.id)) {
					e.links.Cut(from.id, to.id, true)
				} else if f.Affects(int(from.id), int(to.id)) {
					degrade(&conditions, f)
				}
			}
			e.links.SetDirection(from.id, to.id, &conditions)
		}
	}
	for _, f := range list {
		c.faults["scenario: "+string(f.Kind)]++
		c.log(nil, "fault", "%v", f)
		if f.Node != fault.AllNodes {
			e.afflict(c.hosts[f.Node-1], f)
		}
	}
	return e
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

// unplug disconnects or reconnects a host. Its paths to other disconnected hosts stay cut.
func (c *episode) unplug(h *host, down bool) {
	c.unplugged[h] = down
	for _, other := range c.hosts {
		if other != h {
			c.links.Cut(h.id, other.id, down || c.unplugged[other])
			c.links.Cut(other.id, h.id, down || c.unplugged[other])
		}
	}
}

// afflict starts what a fault does to a host.
func (c *episode) afflict(h *host, f fault.Fault) {
	switch f.Kind {
	case fault.Flap:
		c.repeat(f.Period, func() {
			c.unplug(h, true)
			c.after(f.Down, func() { c.unplug(h, false) })
		})
	case fault.SlowCPU:
		c.repeat(f.Period, func() {
			if h.up() {
				h.proc.stand()
				c.after(f.Down, h.proc.goOn)
			}
		})
	case fault.Pause:
		if h.up() {
			h.proc.stand()
		}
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
