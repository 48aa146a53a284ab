package simnet

import "net/netip"

// Clone adds a machine with the addresses of h. It can send and receives multicasts, but gets unicasts only after
// [Host.Attract].
func (h *Host) Clone(id ID) *Host {
	var addrs []netip.Prefix
	for _, i := range h.ifaces {
		addrs = append(addrs, i.prefix)
	}
	clone := h.net.AddHost(id, addrs...)
	for _, i := range h.ifaces {
		h.net.addrs[i.prefix.Addr()] = i
	}
	return clone
}

// Attract makes a sender resolve the address of h on a link, or on all, to h. An ARP packet has that effect.
func (h *Host) Attract(sender *Host, link int) {
	if sender.neighbours == nil {
		sender.neighbours = map[netip.Addr]*iface{}
	}
	for _, i := range h.ifaces {
		if link == AllLinks || link == i.link {
			sender.neighbours[i.prefix.Addr()] = i
		}
	}
}

func (h *Host) resolve(addr netip.Addr) *iface {
	if i := h.neighbours[addr]; i != nil {
		return i
	}
	return h.net.addrs[addr]
}
