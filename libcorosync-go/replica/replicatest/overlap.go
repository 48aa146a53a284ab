package replicatest

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// crash ends the process of a node. The others learn of it with their next view.
func (c *Cluster) crash(n *Node) {
	if n.Machine != nil {
		c.Say("%v dies", n.self)
		n.Machine = nil
		c.Died(n)
	}
}

// Stop crashes the process of a node, and lets the cluster come to rest.
func (c *Cluster) Stop(n *Node) {
	c.crash(n)
	c.view(c.part(n))
	c.Rest()
}

// Restart gives the nodes new processes, all at once, and lets the cluster come to rest.
func (c *Cluster) Restart(nodes ...*Node) {
	for _, n := range nodes {
		c.crash(n)
		c.start(n)
	}
	for _, p := range c.parts {
		c.view(p)
	}
	c.Rest()
}

// overlap adds the faults that only a cluster with Overlap has.
func (c *Cluster) overlap(p []*Node, n *Node) {
	switch c.R.Intn(400) {
	case 0:
		c.Say("power cut")
		c.parts = nil
		for _, n := range c.Nodes {
			c.crash(n)
			c.parts = append(c.parts, []*Node{n})
			c.reform([]*Node{n})
		}
	case 1, 2: // several processes at once
		for _, n := range p {
			if c.R.Intn(2) == 0 {
				c.crash(n)
			}
		}
		c.view(p)
	case 3, 4, 5, 6, 7, 8: // a node changes sides without a ring in between
		to := c.R.Intn(len(c.parts))
		if from := slices.IndexFunc(c.parts, func(q []*Node) bool { return q[0] == p[0] }); from != to && len(p) > 1 {
			c.Say("node %d changes sides", n.ID)
			c.parts[from] = slices.DeleteFunc(slices.Clone(p), func(o *Node) bool { return o == n })
			c.parts[to] = append(slices.Clone(c.parts[to]), n)
			c.reform(c.parts[from])
			c.reform(c.parts[to])
		}
	case 15, 16, 17, 18, 19, 20: // a ring breaks after only one member has accepted the session
		c.reform(p)
		for _, o := range p {
			c.thaw(o)
		}
		for _, o := range p {
			if o != n && o.Machine != nil {
				o.Machine.Freeze()
			}
		}
		for c.deliver(p, p) || c.flush(p) {
		}
		if from := slices.IndexFunc(c.parts, func(q []*Node) bool { return q[0] == p[0] }); len(p) > 1 {
			c.parts[from] = slices.DeleteFunc(slices.Clone(p), func(o *Node) bool { return o == n })
			c.parts = append(c.parts, []*Node{n})
			c.reform(c.parts[from])
			c.reform([]*Node{n})
		}
	case 9, 10, 11, 12, 13, 14: // a supervisor restarts what has died
		for _, n := range p {
			if n.Machine == nil {
				c.start(n)
			}
		}
		c.view(p)
	}
}

// vacant returns the nodes that never run the service.
func (c *Cluster) vacant() []uint32 {
	return ids(slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Node) bool { return c.Runs == nil || c.Runs(n) }))
}

// waits reports whether the service of a part waits for other nodes.
func waits(p []*Node) bool {
	return slices.ContainsFunc(p, func(n *Node) bool { return n.Machine != nil && n.Machine.Phase() == replica.Waiting })
}

func ids(p []*Node) (list []uint32) {
	for _, n := range p {
		list = append(list, n.ID)
	}
	return list
}
