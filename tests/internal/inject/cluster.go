//go:build linux

package inject

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/netns"
)

// writerDelay is the distance of a writer that is about to be cut off. A faster ring would not use token shortcuts.
const writerDelay = 500 * time.Microsecond

// Cluster is the cluster of a scenario. The machines of a clone and of corosync-qnetd follow the members in Nodes.
type Cluster struct {
	*netns.Cluster
	scenario faults.Scenario
	// shaping are the scenario's faults of the network. Until they start, standby routes the same ports through the
	// emulator, because moving ports can take seconds on a busy machine.
	shaping, standby []fault.Fault
}

// New builds the cluster of a scenario, with daemon on all nodes except its CNodes. No daemon runs yet.
func New(t testing.TB, s faults.Scenario, daemon netns.Daemon) *Cluster {
	t.Helper()
	opt := netns.Options{Listed: s.Nodes, Transport: s.Transport, TokenMS: int(s.Token.Milliseconds())}
	opt.Daemons = slices.Repeat([]netns.Daemon{daemon}, s.Nodes)
	for _, id := range s.CNodes {
		opt.Daemons[id-1] = netns.CDaemon()
	}
	for _, f := range s.Faults {
		if f.Kind == fault.Clone {
			opt.Daemons = append(opt.Daemons, opt.Daemons[f.Node-1])
		}
	}
	opt.Nodes = len(opt.Daemons)
	if s.Transport == netns.Knet {
		opt.Totem = []netns.KV{
			{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: strings.Repeat("k", 128)},
			// The default, which the harness shortens: path MTU discovery suffers from loss too.
			{Key: "knet_pmtud_interval", Value: "30"},
		}
	}
	if s.Device != "" {
		netns.Need(t, "corosync-qdevice", "corosync-qnetd")
		opt.Nodes, opt.Links = opt.Nodes+1, deviceLink+1
	}
	c := &Cluster{Cluster: netns.New(t, opt), scenario: s}
	for _, n := range c.Members() {
		c.must(n.WriteConf(c.conf()))
	}
	for _, f := range s.Faults {
		if f.Kind.Shapes() {
			c.shaping = append(c.shaping, f)
			c.standby = append(c.standby, fault.Fault{Kind: fault.Loss, Node: f.Node})
		}
	}
	if s.Writer != 0 && slices.ContainsFunc(faults.Outages(), s.Has) {
		c.standby = append(c.standby, fault.Fault{Kind: fault.Delay, Node: s.Writer, Delay: writerDelay})
	}
	c.Shape(s.Seed, c.standby...)
	return c
}

// Members returns the nodes of the nodelist.
func (c *Cluster) Members() []*netns.Node { return c.Nodes[:c.scenario.Nodes] }

// StartFaults applies the scenario's faults until stop is called or the test ends. Each call is one episode.
func (c *Cluster) StartFaults() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	unblock := c.blockPaths()
	stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		unblock()
		c.Shape(c.scenario.Seed, c.standby...)
	})
	c.T().Cleanup(stop)
	undoAtStop := func(undo func()) {
		running.Go(func() {
			<-ctx.Done()
			undo()
		})
	}
	c.Shape(c.scenario.Seed, slices.Concat(c.standby, c.shaping)...)
	spare := c.Nodes[c.scenario.Nodes:]
	for _, f := range c.scenario.Faults {
		switch f.Kind {
		case fault.Flap:
			down, up := c.carrierSwitch(c.Node(f.Node))
			running.Go(func() { alternate(ctx, f, down, up) })
		case fault.SlowCPU:
			daemon := c.Node(f.Node).Proc()
			running.Go(func() { alternate(ctx, f, daemon.Stop, daemon.Continue) })
		case fault.Pause:
			daemon := c.Node(f.Node).Proc()
			daemon.Stop()
			undoAtStop(daemon.Continue)
		case fault.HungDisk:
			undoAtStop(c.hangDisk(c.Node(f.Node)))
		case fault.Clone:
			undoAtStop(c.startClone(spare[0], c.Node(f.Node), f.SameAddress))
			spare = spare[1:]
		}
	}
	return stop
}

// blockPaths applies cuts, isolations and partitions at the receivers, so that they include multicasts.
func (c *Cluster) blockPaths() (unblock func()) {
	var filtered []*netns.Node
	for _, to := range c.Members() {
		var rules []netns.DropRule
		for _, from := range c.Members() {
			if slices.ContainsFunc(c.scenario.Faults, func(f fault.Fault) bool { return !f.Kind.Shapes() && f.Blocks(0, from.ID, to.ID) }) {
				rules = append(rules, netns.DropRule{From: from.IP(0), Percent: 100})
			}
		}
		if rules != nil {
			to.DropInbound(rules...)
			filtered = append(filtered, to)
		}
	}
	return func() {
		for _, n := range filtered {
			n.DropInbound()
		}
	}
}

func (c *Cluster) carrierSwitch(n *netns.Node) (down, up func()) {
	port, err := netlink.LinkByIndex(n.Link("eth0").Attrs().ParentIndex)
	c.must(err)
	check := func(err error) {
		if err != nil {
			c.T().Errorf("link of %s: %v", n.Name, err)
		}
	}
	return func() { check(netlink.LinkSetDown(port)) }, func() { check(netlink.LinkSetUp(port)) }
}

// alternate follows the period of a fault without drift, and ends with a call of up.
func alternate(ctx context.Context, f fault.Fault, down, up func()) {
	sleepUntil := func(t time.Time) {
		select {
		case <-ctx.Done():
		case <-time.After(time.Until(t)):
		}
	}
	for start := time.Now(); ctx.Err() == nil; start = start.Add(f.Period) {
		down()
		sleepUntil(start.Add(f.Down))
		up()
		sleepUntil(start.Add(f.Period))
	}
}

func (c *Cluster) must(err error) {
	c.T().Helper()
	if err != nil {
		c.T().Fatal(err)
	}
}
