package node

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// settings are all that a transport learns of the configuration.
func settings(c *config.Config) transport.Settings {
	t := &c.Totem
	s := transport.Settings{
		Node:    totem.NodeID(c.NodeID),
		Members: members(c),
		Mode:    linkModes[t.LinkMode],
		Crypto:  transport.Crypto{Cipher: c.Crypto.Cipher, Hash: c.Crypto.Hash, Key: c.Crypto.Key},
		Compression: transport.Compression{
			Model: t.KnetCompressionModel, Threshold: int(t.KnetCompressionThreshold), Level: int(t.KnetCompressionLevel),
		},
		BlockUnlisted: t.BlockUnlistedIPs != 0,
		DSCP:          t.DSCP,
		MTU:           int(t.KnetMTU),
		MTUInterval:   time.Duration(t.KnetPMTUDIntervalS) * time.Second,
		FrameMTU:      uint32(frameMTU(c)),
		Vetting:       vetting(c),
	}
	for i := range c.Links {
		l := &c.Links[i]
		bind := l.Bind
		if !bind.IsValid() {
			bind = l.Local // a reload knows the address from the nodelist only
		}
		s.Links[i] = transport.LinkSettings{
			Configured: l.Configured, Bind: bind, Exact: l.Local.IsValid(), Port: l.Port,
			Group: l.Mcast, Broadcast: t.Broadcast, TTL: l.TTL,
			Carrier: l.KnetTransport, Priority: l.Priority, PingInterval: l.PingInterval(), PingTimeout: l.PingTimeout(),
			PongCount: int(l.PongCount), PingPrecision: int(l.PingPrecision),
		}
	}
	return s
}

var linkModes = map[string]transport.LinkMode{
	"passive": transport.LinkPassive, "active": transport.LinkActive, "rr": transport.LinkRR,
}

// members lists the nodes with their addresses on all links. Nodes of an old interface section have no id, so each is a
// member of its own.
func members(c *config.Config) []transport.Member {
	list := make([]transport.Member, 0, len(c.Links[0].Members))
	for link := range c.Links {
		for _, m := range c.Links[link].Members {
			id := totem.NodeID(m.NodeID)
			i := -1
			if id != 0 {
				i = slices.IndexFunc(list, func(o transport.Member) bool { return o.ID == id })
			}
			if i < 0 {
				i = len(list)
				list = append(list, transport.Member{ID: id})
			}
			list[i].Addrs[link] = m.Addr
		}
	}
	for i := range c.Nodes {
		k := slices.IndexFunc(list, func(m transport.Member) bool { return m.ID != 0 && m.ID == totem.NodeID(c.Nodes[i].NodeID) })
		if k >= 0 {
			list[k].Name = c.Nodes[i].Name
		}
	}
	return list
}

// frameMTU is the largest frame of the process group layer: totem.netmtu less two MCAST headers. Recovery wraps a frame once
// more, and it must still fit.
func frameMTU(c *config.Config) int { return int(c.Totem.NetMTU) - 2*wire.McastHeaderLen }
