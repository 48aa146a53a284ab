//go:build linux

package netns

import (
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Inject applies a fault to the network or to a daemon. Call repair until it reports that it is done.
// It takes Partition, Delay, Jitter and Loss, and for one node Kill, PowerOff, Leave, Pause, Cut, Isolate, Disconnect,
// InterfaceDown, Narrow and Reload. Cut and Isolate drop only unicast frames on link 0.
func (c *Cluster) Inject(f fault.Fault) (repair func() (done bool)) {
	c.t.Helper()
	c.logf("fault: %v", f)
	if f.Kind == fault.Partition && len(f.Groups) == 0 || f.Kind == fault.Cut && (f.Peer < 1 || f.Peer > len(c.Nodes)) {
		c.t.Fatalf("cannot inject %v: Partition needs Groups, and Cut a Peer from 1 to %d", f, len(c.Nodes))
	}
	if f.Kind == fault.Partition {
		c.Partition(f.Groups...)
		return atOnce(c.Heal)
	}
	if f.Kind == fault.Delay || f.Kind == fault.Jitter || f.Kind == fault.Loss {
		return atOnce(c.addShaping(&f))
	}
	if f.Node < 1 || f.Node > len(c.Nodes) {
		c.t.Fatalf("cannot inject %v: Node must be 1 to %d", f, len(c.Nodes))
	}
	switch n := c.Node(f.Node); f.Kind {
	case fault.Kill:
		n.Kill()
		return atOnce(n.restart)
	case fault.PowerOff:
		for _, r := range c.recs {
			r.crashed = r.crashed || r.Node == n && r.proc.Running()
		}
		n.PowerOff()
		return atOnce(n.restart)
	case fault.Leave:
		n.proc.Signal(unix.SIGTERM)
		return func() bool { return !n.Running() && atOnce(n.restart)() }
	case fault.Pause:
		n.Pause()
		return atOnce(n.Resume)
	case fault.Cut, fault.Isolate:
		c.eachBlockedPath(f, (*Node).misdirect)
		return atOnce(func() { c.eachBlockedPath(f, (*Node).endMisdirect) })
	case fault.Disconnect:
		c.setLinks(f, false)
		return atOnce(func() { c.setLinks(f, true) })
	case fault.InterfaceDown:
		n.interfaceDown("eth0")
		return atOnce(func() {
			n.interfaceUp("eth0")
			n.configured("multicast route", n.RouteMulticast(n.Link("eth0")))
		})
	case fault.Narrow:
		n.configured("limit the rate", n.Netlink().QdiscReplace(n.narrowQdisc(f)))
		return atOnce(func() { n.configured("remove the rate limit", n.Netlink().QdiscDel(n.narrowQdisc(f))) })
	case fault.Reload:
		n.Spawn("reload", c.tool("corosync-cfgtool"), "-R")
		return atOnce(func() {})
	}
	c.t.Fatalf("cannot inject %v: the comment of Cluster.Inject lists its kinds, and tests/internal/inject applies lasting faults", f)
	return nil
}

func atOnce(repair func()) func() bool {
	return func() bool { repair(); return true }
}

func (c *Cluster) setLinks(f fault.Fault, up bool) {
	if f.Link != fault.AllLinks {
		c.SetLink(f.Link, f.Node, up)
		return
	}
	for link := range c.hosts.Opt.Links {
		c.SetLink(link, f.Node, up)
	}
}

func (c *Cluster) eachBlockedPath(f fault.Fault, do func(from, to *Node)) {
	for _, from := range c.Nodes {
		for _, to := range c.Nodes {
			if f.Blocks(0, from.ID, to.ID) {
				do(from, to)
			}
		}
	}
}

// restart starts the daemon unless it runs.
func (n *Node) restart() {
	if n.Running() {
		return
	}
	if n.Daemon.Name == CDaemon().Name {
		// The C daemon never removes the shared memory of its predecessor's clients, about 14 MB each time.
		_, _ = n.Try("sh", "-c", "rm -rf /dev/shm/qb-*")
	}
	n.Start()
}
