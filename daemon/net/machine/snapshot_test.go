package machine

import (
	"net/netip"
	"testing"

	"github.com/corosync-go/corosync/daemon/net"
)

func TestAddressPlacement(t *testing.T) {
	const lo, down, unplugged, eth, jumbo, dummy = 1, 2, 3, 4, 5, 6
	links := map[int]linkInfo{
		lo:        {up: true, mtu: 65536, loopback: true, carrier: true},
		down:      {mtu: 1500},
		unplugged: {up: true, mtu: 1500},
		eth:       {up: true, mtu: 1500, carrier: true, names: []string{"eth0"}},
		jumbo:     {up: true, mtu: 9000, carrier: true, names: []string{"enp2s0", "eth1"}},
		dummy:     {up: true, mtu: 1500, carrier: true, dummy: true},
	}
	on := func(prefix string, indexes ...int) (list []addrInfo) {
		for _, i := range indexes {
			list = append(list, addrInfo{prefix: netip.MustParsePrefix(prefix), index: i})
		}
		return list
	}
	v4, v6 := netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("fe80::1")
	active := func(a netip.Addr, index, mtu int) net.State {
		return net.State{Up: true, Addr: a, Index: index, MTU: mtu}
	}
	for _, c := range []struct {
		name, bind string
		addrs      []addrInfo
		want       net.State
	}{
		{"first port down", "10.0.0.1", on("10.0.0.1/24", down, eth), active(v4, eth, 1500)},
		{"first port unplugged", "10.0.0.1", on("10.0.0.1/24", unplugged, eth), active(v4, eth, 1500)},
		{"different MTUs", "10.0.0.1", on("10.0.0.1/24", eth, jumbo), active(v4, eth, 9000)},
		{"loopback and port", "10.0.0.1", on("10.0.0.1/32", lo, eth), active(v4, eth, 65536)},
		{"dummy", "10.0.0.1", on("10.0.0.1/32", dummy), active(v4, dummy, 0)},
		{"down interface", "10.0.0.1", on("10.0.0.1/24", down), net.State{Routed: true, Addr: v4, Index: down}},
		{"local route", "10.0.0.1", on("10.0.0.9/24", eth), net.State{Routed: true, Addr: v4}},
		{"network", "10.0.0.0", append(on("10.0.0.9/24", down), on("10.0.0.1/24", eth)...), active(v4, eth, 1500)},
		{"wildcard", "0.0.0.0", on("10.0.0.1/24", eth), net.State{}},
		{"zone name", "fe80::1%eth1", on("fe80::1/64", eth, jumbo), active(v6, jumbo, 9000)},
		{"zone index", "fe80::1%5", on("fe80::1/64", eth, jumbo), active(v6, jumbo, 9000)},
		{"zone without the address", "fe80::1%eth1", on("fe80::1/64", eth), net.State{}},
		{"zone of no interface", "fe80::1%ens9", on("fe80::1/64", jumbo), active(v6, jumbo, 9000)},
		{"no zone", "fe80::1", on("fe80::1/64", jumbo, unplugged), active(v6, unplugged, 1500)},
		{"tentative", "fe80::1", []addrInfo{{netip.PrefixFrom(v6, 64), eth, true}}, net.State{Addr: v6, Index: eth, MTU: 1500}},
	} {
		host := snapshot{c.addrs, links, func(netip.Addr) bool { return true }}
		if got := host.choose(netip.MustParseAddr(c.bind)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
