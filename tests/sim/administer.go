package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/tests/history"
)

// changes adds configuration changes to the random faults. Not all nodes receive them.
func (d *draw) changes() {
	if !d.has("admin") {
		return
	}
	if d.p.Faults["reload"] = 1; d.has("knet") {
		d.p.Faults["change links"], d.p.Faults["change key"] = 3*d.Float64(), 3*d.Float64()
	}
	// The rules of other quorum options would depend on which node has read which file.
	if d.has("majority") && d.has("service=none") && (d.oneIn(2) || !d.has("knet")) {
		d.p.Faults["remove node"] = 3 * d.Float64()
	}
}

// harmlessChanges adds reloads to a story with time limits. They may add a link, which does not cut off a node that misses them.
func (d *draw) harmlessChanges() {
	if !d.has("admin") {
		return
	}
	for range 1 + d.IntN(3) {
		f := Fault{At: upTo(d.Rand, d.p.Trouble), Kind: "reload", Node: 1 + d.IntN(d.p.Nodes), Part: 1}
		if d.has("knet") && d.oneIn(2) {
			f = Fault{At: f.At, Kind: "change links", Node: f.Node, Link: 1, Count: maxLinks}
		}
		d.p.Story = append(d.p.Story, f)
	}
}

// keys is how many keys there are, with none as one of them.
const keys = 4

// askAgain is how long an administrator waits for a node to read its file.
const askAgain = 100 * time.Millisecond

func (c *Cluster) changeLinks(h *host, f *Fault) func() {
	c.files.Links, c.files.Gone = f.Count, f.Link-1
	c.configure(h)
	return nil
}

func (c *Cluster) changeKey(h *host, f *Fault) func() {
	c.files.Key = f.Count
	c.configure(h)
	return nil
}

// removeNode takes a node out of the configuration, and brings it back later. It is stopped before, unless somebody has forgotten that.
// Another one is asked to read the files. All have to have read them before the next node is taken out: otherwise two nodes could each be the
// only one by its own file, and be quorate.
func (c *Cluster) removeNode(h *host, f *Fault) func() {
	o := c.other(f)
	if c.files.Without > 0 || o == h || slices.ContainsFunc(c.hosts, (*host).outdated) {
		return nil
	}
	if !f.From {
		c.leave(h, f)
	}
	c.files.Without = int(h.id)
	c.configure(o)
	return func() {
		c.files.Without = 0
		c.configure(o)
		h.rebootWith(f)
	}
}

// configure writes the files of all nodes, and asks a daemon to have them read everywhere. Nodes of another ring do not hear of it.
func (c *Cluster) configure(h *host) {
	c.write()
	c.askReload(h, false)
}

func (c *Cluster) write() {
	for _, h := range c.hosts {
		h.write(c.files.conf(h.id))
	}
}

// outdated reports whether a daemon has not read its file as it is now, or has not activated the key in it.
func (h *host) outdated() bool {
	return h.up() && (h.read != h.conf || h.c.rekeyed() && (h.proc.node.Reloading() || !h.hasKeyOfFile()))
}

// rekeyed reports whether the run has changed the key. A reload can then wait for a lost member, and fail.
func (c *Cluster) rekeyed() bool { return c.faults["change key"] > 0 }

// recordLateReloads tells the checker when a reload is applied. Behind a vote on a key, that is long after its request.
func (p *proc) recordLateReloads() {
	_, _ = p.db.TrackNow("config.reload_in_progress", icmap.EventAny, func(icmap.Event, string, icmap.Value, icmap.Value) {
		if p.c.rekeyed() {
			p.record(history.LifeReload)
		}
	})
}

func (h *host) hasKeyOfFile() bool {
	key, err := h.proc.db.GetString("totem.key")
	return strings.Contains(h.conf, " key: "+key) == (err == nil)
}

// listed reports whether a daemon is in the file that it has read. Another one is not replaced: the next daemon would refuse the file, and the
// old one goes on.
func (h *host) listed() bool { return strings.Contains(h.read, fmt.Sprintf("nodeid: %d\n", h.id)) }

// informed reports whether all nodes have read their files as they are now. It asks those that have not.
func (c *Cluster) informed() bool {
	all := true
	for _, h := range c.hosts {
		if !h.outdated() {
			continue
		}
		all = false
		if h.asked < c.world.Now() {
			h.asked = c.world.Now().Add(askAgain)
			if c.rekeyed() && h.proc.node.Reloading() { // a flood of requests would hold up the votes
				h.asked = c.world.Now().Add(c.bound() / 8)
			}
			c.askReload(h, false)
		}
	}
	return all
}
