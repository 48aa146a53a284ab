package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
)

// totem.udp_segmentation applies at start and at each reload.
func TestSegmentationKey(t *testing.T) {
	for _, transport := range []string{"knet", "udpu"} {
		p := quiet(3)
		p.Transport, p.MaxSize, p.Own = transport, 8000, []string{"udp_segmentation: off"}
		scenario(t, p, func(c *Cluster) {
			h := c.hosts[0]
			check := func(want bool) {
				used := false
				h.card.DropSegmented(func([][]byte) bool { used = true; return false })
				c.run(2 * time.Second)
				if used != want {
					t.Errorf("%s, %q: segmentation used: %v", transport, c.files.Own, used)
				}
			}
			check(false)
			for _, setting := range []string{"udp_segmentation: auto", "udp_segmentation: off", ""} {
				c.files.Own = []string{setting}
				c.configure(h)
				c.run(time.Second)
				check(setting != "udp_segmentation: off")
			}
		})
	}
}

// Whole daemons keep their guarantees behind short queues and faulty drivers, across live upgrades and a restart.
func TestFallbacksKeepTheGuarantees(t *testing.T) {
	for _, transport := range []string{"knet", "udpu"} {
		p := quiet(3)
		p.Transport, p.MaxSize = transport, 40000
		scenario(t, p, func(c *Cluster) {
			queue := simnet.Bottleneck{Rate: 12_500_000, Limit: 32000}
			for _, h := range c.hosts {
				h.card.SetBottlenecks(queue, queue)
				h.card.DropSegmented(func([][]byte) bool { return true })
			}
			before := c.configurations
			for _, h := range c.hosts {
				c.run(2 * time.Second)
				h.proc.replace(replacePatience)
			}
			c.run(2 * time.Second)
			if c.configurations != before {
				t.Errorf("%s: the membership has changed", transport)
			}
			c.hosts[1].proc.kill("kill")
			c.run(4 * time.Second)
			c.hosts[1].boot()
		})
	}
}
