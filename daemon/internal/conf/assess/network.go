package assess

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/totem"
)

// nodelistError names the nodes that a reload reports only as a changed address.
func (a *assessor) nodelistError() error {
	c := a.file.AtStart
	if c == nil {
		return nil
	}
	for i := range c.Nodes {
		if n := &c.Nodes[i]; n.NodeID != 0 && Find(c, n.NodeID) != n {
			return fmt.Errorf("duplicate nodeid %d: both %s and %s have it", n.NodeID, Name(c, n.NodeID), cmp.Or(n.Name, n.Addrs[0]))
		}
	}
	for i := range c.Links {
		for _, m := range c.Links[i].Members {
			for _, old := range a.running.Links[i].Members {
				if old.NodeID == m.NodeID && old.Addr.WithZone("") != m.Addr.WithZone("") {
					return fmt.Errorf("the address of %s on link %d cannot change from %s to %s while the link is in use; "+
						"remove the node and let it join again, or remove and add the link", Name(c, m.NodeID), i, old.Addr, m.Addr)
				}
			}
		}
	}
	return nil
}

func (a *assessor) links() {
	for i := range a.Next.Links {
		switch old, next := &a.running.Links[i], &a.Next.Links[i]; {
		case next.Configured && !old.Configured && !a.hasAddress(next.Local):
			a.risk(api.RiskMember, "ring%d_addr is %s, but no interface of this node has that address", i, next.Local)
		case old.Configured && !next.Configured && a.absent(a.Next) != "":
			a.risk(api.RiskMember, "%s: down, and may need link %d to catch up", a.absent(a.Next), i)
		}
	}
	if lost := a.cutOff(); len(lost) > 0 {
		a.risk(api.RiskMember, "the change removes the last working link to %s", strings.Join(lost, ", "))
	}
}

func (a *assessor) hasAddress(addr netip.Addr) bool {
	return len(a.file.local) == 0 || addr.IsLoopback() ||
		slices.ContainsFunc(a.file.local, func(local netip.Addr) bool { return local.WithZone("") == addr.WithZone("") })
}

// cutOff names the members whose connected links are all removed.
func (a *assessor) cutOff() (names []string) {
	for _, id := range a.daemon.Members() {
		status, _ := a.daemon.NodeStatus(id)
		connected, remains := false, false
		for i, link := range status.Links {
			connected = connected || link.Connected
			remains = remains || link.Connected && a.Next.Links[i].Configured
		}
		if connected && !remains && id != totem.NodeID(a.running.NodeID) {
			names = append(names, Name(a.running, uint32(id)))
		}
	}
	return names
}

// nextStart finds what a reload ignores, so that no trial can test it.
func (a *assessor) nextStart() {
	old, next := a.base.AtStart, a.file.AtStart
	if next.NodeID != a.running.NodeID {
		a.Errors = append(a.Errors, fmt.Sprintf("this node has the ID %d, but would start as node %d; check the names and addresses", a.running.NodeID, next.NodeID))
	}
	if old == nil {
		old = a.running
	}
	// A return to the running value is harmless.
	changes := func(value func(*config.Config) any) bool {
		return value(next) != value(old) && value(next) != value(a.running)
	}
	const cutOff = "%s changes only with a restart, after which a node cannot reach those that have not restarted"
	if changes(func(c *config.Config) any { return c.Totem.Transport }) {
		a.risk(api.RiskMember, cutOff, "totem.transport")
	}
	for i := range next.Links {
		if !next.Links[i].Configured || !a.running.Links[i].Configured {
			continue
		}
		if changes(func(c *config.Config) any { return c.Links[i].Port }) {
			a.risk(api.RiskMember, cutOff, fmt.Sprintf("the port of link %d (mcastport)", i))
		}
		if changes(func(c *config.Config) any { return c.Links[i].Local.Is4() }) {
			a.risk(api.RiskMember, cutOff, fmt.Sprintf("the address family of link %d (ip_version)", i))
		}
	}
	if changes(func(c *config.Config) any { return c.Quorum.Provider }) {
		a.risk(api.RiskQuorum, "quorum.provider changes only with a restart, after which a node no longer votes with those that have not restarted")
	}
}
