package openais

import (
	"context"
	"math"
	"slices"
	"time"
)

// clock tells a state the time when something is due. The lowest node does it for all, so that they agree. It is the watcher of a
// service that contains it.
type clock struct {
	host  *Host
	due   func() int64
	tick  func(now int64) []byte // the change
	agent agent
	next  int64 // when the timer goes off; 0 without one
	stop  func()
}

func (c *clock) start(context.Context) error { return nil }

func (c *clock) ready(open func()) {
	c.agent.enter(c.host, c.watch)
	c.watch()
	open()
}

// watch is called when the state or the cluster has changed.
func (c *clock) watch() {
	now, due := time.Now().UnixNano(), c.due()
	if due > now {
		if due == c.next || due == math.MaxInt64 {
			return
		}
		if c.next != 0 {
			c.stop()
		}
		c.next = due
		c.stop = c.host.after(time.Duration(due-now), func() {
			c.next = 0
			c.watch()
		})
		return
	}
	if cluster := c.host.server.LiveCluster(); cluster.Quorum && len(cluster.Members) > 0 && c.agent.node() == slices.Min(cluster.Members) {
		c.agent.propose(c.tick(now))
	}
}
