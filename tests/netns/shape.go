//go:build linux

package netns

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Shape replaces the delays, losses and rate limits of the network, before or after the daemons start. With no faults,
// it removes them. The seed decides which frames are lost.
func (c *Cluster) Shape(seed uint64, faults ...fault.Fault) {
	c.t.Helper()
	c.shapeSeed, c.shaping = seed, nil
	for _, f := range faults {
		c.shaping = append(c.shaping, &f)
	}
	c.logf("network: %v", faults)
	c.reshape()
}

// addShaping adds one fault to those of Shape.
func (c *Cluster) addShaping(f *fault.Fault) (remove func()) {
	c.t.Helper()
	c.shaping = append(c.shaping, f)
	c.reshape()
	return func() {
		c.shaping = slices.DeleteFunc(c.shaping, func(other *fault.Fault) bool { return other == f })
		c.reshape()
	}
}

func (c *Cluster) reshape() {
	c.t.Helper()
	var faults []fault.Fault
	for _, f := range c.shaping {
		faults = append(faults, *f)
	}
	harness.Must(c.t, c.hosts.Shape(c.shapeSeed, faults...))
}

// Overruns returns how many frames were lost because [Cluster.Shape] could not keep up with the traffic.
func (c *Cluster) Overruns() int {
	c.t.Helper()
	count, err := c.hosts.Overruns()
	harness.Must(c.t, err)
	return count
}
