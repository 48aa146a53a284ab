package lint

import (
	"errors"
	"net/netip"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/network/nozzleconf"
)

func (l *linter) lastValue(key string) string { return config.Last(l.top, key).Value }

// nozzle checks the nozzle section. As upstream, the daemon starts without a device if that is invalid.
func (l *linter) nozzle(cfg *config.Config) {
	line := config.Last(l.top, "nozzle").Line
	if line == 0 {
		return
	}
	settings, err := nozzleconf.Read(l.lastValue, 1)
	invalid, _ := errors.AsType[*nozzleconf.KeyError](err)
	switch transport := l.lastValue("totem.transport"); {
	case invalid != nil:
		if at := config.Last(l.top, invalid.Key).Line; at != 0 {
			line = at
		}
		l.report(line, "section nozzle is ignored: %v", invalid)
	case settings.Name == "":
		l.report(line, "section nozzle creates no device; set nozzle.name")
	case transport == "udp" || transport == "udpu":
		l.report(line, "section nozzle is ignored: it requires the knet transport")
	case cfg != nil:
		l.nozzleHosts(cfg, settings.Prefix().Masked())
		l.nozzleOverlap(cfg, settings.Prefix().Masked())
	}
}

// nozzleHosts reports node IDs that do not fit into the host part.
func (l *linter) nozzleHosts(cfg *config.Config, network netip.Prefix) {
	line, owners := config.Last(l.top, "nozzle.ipprefix").Line, map[netip.Addr]uint32{}
	for i := range cfg.Nodes {
		id := cfg.Nodes[i].NodeID
		s, _ := nozzleconf.Read(l.lastValue, uint16(id)) // errors do not depend on the node
		if other, taken := owners[s.Addr]; taken {
			l.report(line, "nodes %d and %d both get the nozzle address %v; lower nozzle.ipprefix", other, id, s.Addr)
		} else if s.Addr == network.Addr() || !network.Contains(s.Addr.Next()) {
			l.report(line, "node %d gets %v, which is no host address of %v; lower nozzle.ipprefix", id, s.Addr, network)
		}
		owners[s.Addr] = id
	}
}

func (l *linter) nozzleOverlap(cfg *config.Config, network netip.Prefix) {
	for link := range cfg.Links {
		for _, m := range cfg.Links[link].Members {
			if network.Contains(m.Addr) {
				l.report(config.Last(l.top, "nozzle.ipaddr").Line,
					"the nozzle network %v contains %v of link %d, and can divert cluster traffic; choose an unused network", network, m.Addr, link)
				return
			}
		}
	}
}
