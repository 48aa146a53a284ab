package sim

import (
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem"
)

// cloneOffset is added to a node ID to number the machine of its clone.
const cloneOffset totem.NodeID = 1000

// clone boots a copy of a host's disk on another machine. Unicasts still reach the original. The copy has a Cluster of its
// own, because no property holds for what it records.
func (c *Cluster) clone(h *host, sameAddress bool) *host {
	return c.cloneAt(h, sameAddress, h.stored)
}

// cloneAt is clone for a copy that was made when the disk had the given ring sequence number.
func (c *Cluster) cloneAt(h *host, sameAddress bool, stored uint64) *host {
	apart := &Cluster{
		Seed: c.Seed, Plan: c.Plan, files: c.files, opt: c.opt, rnd: c.rnd, world: c.world, net: c.net, hosts: c.hosts,
		begin: c.begin, tokens: c.tokens, faults: map[string]int{}, excused: map[string]int{},
	}
	twin := &host{c: apart, id: h.id, conf: h.conf, rate: h.rate, cRules: h.cRules, stored: stored, older: min(h.older, stored)}
	if sameAddress {
		twin.card = h.card.Clone(simnet.ID(h.id + cloneOffset))
	} else {
		twin.card = c.net.addHost(h.id + cloneOffset)
		for link := range maxLinks {
			twin.conf = strings.Replace(twin.conf, addrOf(h.id, link).String()+"\n", addrOf(h.id+cloneOffset, link).String()+"\n", 1)
		}
	}
	twin.boot()
	return twin
}

// startClone runs a clone until the episode ends. With the same address, half of the runs have a network that pins the address to the
// original. In the others, each machine takes over a peer's ARP entry whenever it refreshes its own entry for that peer.
func (c *episode) startClone(h *host, sameAddress bool) {
	stored := h.stored
	if c.Seed%4 >= 2 { // an image from before the first start
		stored = c.Plan.StoredSeq
	}
	twin := c.cloneAt(h, sameAddress, stored)
	c.Plan.Impostor = c.Plan.Impostor || sameAddress && h.cRules
	if sameAddress && c.rnd.IntN(2) == 0 {
		c.faults["clone competes for ARP entries"]++
		// Both machines act as the node in turn, each with its own disk, so its ring IDs are no longer unique.
		c.Plan.OldDisk, c.Plan.Impostor = true, true
		refresh := func(owner *host) {
			c.repeat(between(c.rnd, 20*time.Second, 50*time.Second), func() {
				c.log(h, "fault", "ARP refresh; by the clone: %t", owner == twin)
				for _, peer := range c.hosts {
					c.world.After(c.exp(100*time.Millisecond), func() {
						if c.active() {
							owner.card.Attract(peer.card, simnet.AllLinks)
						}
					})
				}
			})
		}
		if refresh(twin); c.Seed%8 >= 4 { // its first ARP requests arrive before its first packets
			c.attractAll(twin)
		}
		c.world.After(c.exp(20*time.Second), func() { refresh(h) })
	}
	c.removeAtEnd(twin, h)
	if c.Plan.TwoNode && sameAddress {
		c.restartAtEnd(h, twin, c.boots())
	}
}

func (c *episode) removeAtEnd(twin, original *host) {
	if c.active() {
		c.world.After(100*time.Millisecond, func() { c.removeAtEnd(twin, original) })
		return
	}
	if twin.up() {
		twin.proc.kill("clone removed")
	}
	c.attractAll(original)
}

// restartAtEnd follows docs/troubleshooting.md. If one of two nodes has restarted beside the clone, the peer cannot tell the original
// from the clone, and the administrator restarts the original.
func (c *episode) restartAtEnd(original, twin *host, boots int) {
	switch {
	case twin.up():
		c.world.After(100*time.Millisecond, func() { c.restartAtEnd(original, twin, boots) })
	case c.boots() > boots && original.up() && len(original.proc.spy.nodes) == 1:
		original.proc.kill("restart after the removal of its clone")
		original.boot()
	}
}

func (c *Cluster) boots() (n int) {
	for _, h := range c.hosts {
		n += h.life
	}
	return n
}

// attractAll points the ARP entries of all peers to a machine.
func (c *Cluster) attractAll(owner *host) {
	for _, peer := range c.hosts {
		owner.card.Attract(peer.card, simnet.AllLinks)
	}
}
