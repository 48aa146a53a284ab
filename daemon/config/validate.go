package config

import (
	"errors"
	"fmt"
	"net/netip"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/process/fips"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// parseError prefixes a text as the C daemon does.
func parseError(text string) error { return errors.New("parse error in config: " + text) }

// Validate checks everything that needs the whole configuration (totem_config_validate), and fills in the MTU. The error
// joins all faults. Its first part is the message of the C daemon.
func (c *Config) Validate(m *icmap.Map) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, parseError(fmt.Sprintf(format, args...))) }
	t := &c.Totem
	configured := 0
	for i := range c.Links {
		if c.Links[i].Configured {
			configured++
		}
	}
	if configured == 0 {
		bad("No interfaces defined")
	}
	if !m.Has("nodelist.local_node_pos") {
		host, _ := c.env.Hostname()
		bad("No valid name found for local host: no name or ring0_addr in the nodelist matches the host name %q or a local address", host)
	}
	for i := range c.Links {
		l := &c.Links[i]
		if !l.Configured {
			continue
		}
		at := func(word string) string { return c.origin.of(fmt.Sprintf("totem.interface.%d.%s", i, word)) }
		if t.Transport == UDP && !l.Mcast.IsValid() {
			bad("No multicast address specified for interface %d", i)
		}
		if l.Port == 0 {
			bad("No multicast port specified for interface %d%s", i, at("mcastport"))
		}
		if t.Transport != UDP && l.TTL != 1 {
			bad("Can only set ttl on multicast transport types for interface %d%s", i, at("ttl"))
		}
		if t.Transport != Knet && l.Priority != 1 {
			bad("Can only set link priority on knet transport type for interface %d%s", i, at("knet_link_priority"))
		}
		if l.Mcast.Is6() && c.NodeID == 0 {
			bad("An IPV6 network requires that a node ID be specified for interface %d", i)
		}
		if !t.Broadcast && t.Transport == UDP && l.Mcast.IsValid() {
			if l.Mcast.Is4() != l.Bind.Is4() {
				bad("Multicast address family does not match bind address family for interface %d%s", i, at("mcastaddr"))
			} else if !isMulticast(l.Mcast) {
				bad("mcastaddr is not a correct multicast address for interface %d%s", i, at("mcastaddr"))
			}
		}
	}
	if t.Version != 2 {
		bad("This totem parser can only parse version 2 configurations.%s", c.origin.of("totem.version"))
	}
	errs = append(errs, c.validateLive(m)...)
	errs = append(errs, c.duplicateIDs(m)...)
	switch t.LinkMode {
	case "active", "passive", "rr":
	default:
		bad("The Knet link mode \"%s\" specified is invalid.  It must be active, passive or rr.%s", braceconf.Excerpt(t.LinkMode), c.origin.of("totem.link_mode"))
	}
	if t.Transport != Knet && configured > 1 {
		bad("%d is too many configured interfaces for non-Knet transport.", configured)
	}
	if t.Transport != Knet && c.Crypto.Enabled() {
		bad("crypto_cipher & crypto_hash are only valid for the Knet transport.")
	}
	if err := fips.CheckHash(c.Crypto.Hash); err != nil && c.Crypto.Enabled() {
		bad("%v%s", err, c.origin.of("totem.crypto_hash"))
	}
	if t.NetMTU == 0 {
		t.NetMTU = UDPNetMTU
		if t.Transport == Knet {
			t.NetMTU = KnetMaxPacket
		}
	}
	return errors.Join(errs...)
}

func isMulticast(a netip.Addr) bool {
	if a.Is4() {
		return a.As4()[0]&0xf0 == 0xe0
	}
	return a.IsMulticast()
}

// validateLive checks the values that a reload can change (totem_volatile_config_validate).
func (c *Config) validateLive(m *icmap.Map) []error {
	var errs []error
	for _, text := range c.Totem.Params.validate(m, c.origin) {
		errs = append(errs, parseError(text))
	}
	bad := func(format string, args ...any) { errs = append(errs, parseError(fmt.Sprintf(format, args...))) }
	configured, members := 0, 0
	for i := range c.Links {
		if c.Links[i].Configured {
			if configured == 0 {
				members = len(c.Links[i].Members)
			}
			configured++
		}
	}
	if configured > 1 {
		for i := range members {
			if !m.Has(fmt.Sprintf("nodelist.node.%d.name", i)) {
				bad("for a multi-link configuration, all nodes must have a 'name' attribute")
				break
			}
		}
		for i := range c.Links {
			if c.Links[i].Configured && len(c.Links[i].Members) != members {
				bad("Not all nodes have the same number of links")
				break
			}
		}
	}
	for i := range c.Links {
		l := &c.Links[i]
		for j := 1; l.Configured && j < len(l.Members); j++ {
			if l.Members[j].Addr.Is4() != l.Members[0].Addr.Is4() {
				bad("Nodes for link %d have different IP families (compared %s with %s)", i, l.Members[j].Addr, l.Members[0].Addr)
				break
			}
		}
	}
	return errs
}

// duplicateIDs reports node ids that two nodes have, generated ones included.
func (c *Config) duplicateIDs(m *icmap.Map) []error {
	var errs []error
	seen := make(map[uint32]bool)
	for _, n := range readNodes(m) {
		id, from := n.NodeID, ""
		if id == 0 && !m.Has(fmt.Sprintf("nodelist.node.%d.nodeid", n.Pos)) {
			var ok bool
			if id, ok = c.generatedID(n.Addrs[0]); n.Addrs[0] == "" || !ok {
				continue
			}
			from = fmt.Sprintf("(autogenerated from %s)", n.Addrs[0])
		}
		if seen[id] && len(errs) < maxErrors {
			errs = append(errs, fmt.Errorf("Nodeid %d%s appears twice in corosync.conf%s", id, from,
				c.origin.of(fmt.Sprintf("nodelist.node.%d.nodeid", n.Pos))))
		}
		seen[id] = true
	}
	return errs
}

// Update computes the parameters of the protocol again after a client has changed a totem key in m. It publishes them, and
// returns what is wrong with them. They are in force all the same, as in the C daemon. deleted is a key about to be deleted,
// or "".
func (c *Config) Update(m *icmap.Map, deleted string) error {
	c.Totem.Params.read(m, len(c.Links[0].Members), deleted)
	return errors.Join(c.validateLive(m)...)
}
