package machine

import (
	stdnet "net"
	"net/netip"
	"slices"
	"testing"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/daemon/net"
)

func TestCarrierRestartsResolution(t *testing.T) {
	for _, network := range []struct{ prefix, bits string }{{"10.9.0.", "/24"}, {"fd09::", "/64"}} {
		inNamespaces(t, func() {
			port := &netlink.Veth{LinkAttrs: netlink.LinkAttrs{Name: "port"}, PeerName: "eth0"}
			must(t, netlink.LinkAdd(port))
			up(t, "eth0", network.prefix+"1"+network.bits)
			link, err := netlink.LinkByName("eth0")
			must(t, err)
			x := newFixture(t)
			var state net.State
			m, state, err := x.net.Watch(netip.MustParseAddr(network.prefix+"1"), func(s net.State) { state = s })
			must(t, err)
			defer m.Close()
			if !state.NoCarrier {
				t.Errorf("%+v has a carrier", state)
			}

			// The timer of such an entry removes it only after three requests, a second apart.
			unresolved, resolved := stdnet.ParseIP(network.prefix+"2"), stdnet.ParseIP(network.prefix+"3")
			must(t, netlink.NeighSet(&netlink.Neigh{LinkIndex: state.Index, IP: unresolved, State: netlink.NUD_INCOMPLETE}))
			must(t, netlink.NeighSet(&netlink.Neigh{
				LinkIndex: state.Index, IP: resolved, State: netlink.NUD_PERMANENT, HardwareAddr: link.Attrs().HardwareAddr,
			}))
			up(t, "port", "")
			x.until("the carrier is reported", func() bool { return !state.NoCarrier })

			entries, err := netlink.NeighList(state.Index, netlink.FAMILY_ALL)
			must(t, err)
			has := func(ip stdnet.IP, state int) bool {
				return slices.ContainsFunc(entries, func(n netlink.Neigh) bool { return n.IP.Equal(ip) && n.State == state })
			}
			if has(unresolved, netlink.NUD_INCOMPLETE) || !has(resolved, netlink.NUD_PERMANENT) {
				t.Errorf("entries: %+v", entries)
			}
		})
	}
}
