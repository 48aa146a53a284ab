//go:build linux

package lab

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
)

// Cluster is a set of nodes on one or more networks.
type Cluster struct {
	Opt   Options
	Nodes []*Node // Nodes[i] has ID i+1

	dir   string
	tag   string          // unique in this process, for link names
	extra map[string]bool // bridges of partitions

	wiring *wiring
}

var clusterCount atomic.Int32

// New creates the namespaces, links and files of a cluster. It must be called inside [Stage].
func New(opt Options) (*Cluster, error) {
	if ok, why := Supported(); !ok {
		return nil, errors.New(why)
	}
	opt.Fill()
	dir, err := os.MkdirTemp(opt.Dir, "netns-")
	if err != nil {
		return nil, err
	}
	c := &Cluster{Opt: opt, dir: dir, tag: fmt.Sprint(clusterCount.Add(1)), extra: map[string]bool{}, wiring: &wiring{}}
	if err := c.build(); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (c *Cluster) build() error {
	for l := range c.Opt.Links {
		if _, err := addBridge(c.bridge(l, "")); err != nil {
			return err
		}
	}
	conf := c.Opt.Conf()
	for id := 1; id <= c.Opt.Nodes; id++ {
		if err := c.addNode(id, conf); err != nil {
			return fmt.Errorf("node %d: %w", id, err)
		}
	}
	return nil
}

// Dir is the directory of the cluster's files.
func (c *Cluster) Dir() string { return c.dir }

func (c *Cluster) bridge(link int, group string) string {
	return fmt.Sprintf("b%s.%d%s", c.tag, link, group)
}

func (c *Cluster) port(link, id int) string { return fmt.Sprintf("v%s.%d.%d", c.tag, link, id) }

// Shutdown kills all processes of all nodes, and keeps their files.
func (c *Cluster) Shutdown() {
	for _, n := range c.Nodes {
		n.shutdown()
	}
}

// Close shuts the cluster down, and removes its links and files.
func (c *Cluster) Close() {
	c.Shutdown()
	c.wiring.stopEmulator()
	for l := range c.Opt.Links {
		for _, n := range c.Nodes {
			delLink(c.port(l, n.ID))
		}
		delLink(c.bridge(l, ""))
	}
	for b := range c.extra {
		delLink(b)
	}
	_ = os.RemoveAll(c.dir) // what is left is in the temporary directory
}

// Partition splits all networks into groups of node IDs. A node in no group is isolated.
func (c *Cluster) Partition(groups ...[]int) error {
	for l := range c.Opt.Links {
		if err := c.PartitionLink(l, groups...); err != nil {
			return err
		}
	}
	return nil
}

// PartitionLink is Partition for one network.
func (c *Cluster) PartitionLink(l int, groups ...[]int) error {
	if l < 0 || l >= c.Opt.Links {
		return fmt.Errorf("unknown link %d: valid links are 0 to %d", l, c.Opt.Links-1)
	}
	bridges := map[int]string{}
	group := map[int]string{}
	for i, g := range groups {
		for _, id := range g {
			group[id] = fmt.Sprintf(".p%d", i)
		}
	}
	for _, n := range c.Nodes {
		g, ok := group[n.ID]
		if !ok {
			g = fmt.Sprintf(".x%d", n.ID)
		}
		br := c.bridge(l, g)
		if !c.extra[br] {
			if _, err := addBridge(br); err != nil {
				return err
			}
			c.extra[br] = true
		}
		bridges[n.ID] = br
	}
	return c.rewire(func(w *wiring) {
		for _, p := range w.ports {
			if p.Link == l {
				p.Segment = bridges[p.Node]
			}
		}
	})
}

// Heal ends every partition.
func (c *Cluster) Heal() error {
	return c.rewire(func(w *wiring) {
		for _, p := range w.ports {
			p.Segment = c.bridge(p.Link, "")
		}
	})
}

// SetLink disconnects a node from one network, or reconnects it. Unlike in a partition, the node loses its carrier.
func (c *Cluster) SetLink(link, id int, up bool) error { return setPort(c.port(link, id), up) }
