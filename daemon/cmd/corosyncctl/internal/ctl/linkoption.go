package ctl

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// linkFilter returns the test for the addresses that a value of --link covers, or nil if it is an address or a host name.
func linkFilter(link string) func(address netip.Addr, index int) bool {
	if subnet, err := netip.ParsePrefix(link); err == nil {
		exact := subnet != subnet.Masked() && host.Interface(subnet.Addr()) != nil // as ip address prints it
		return func(a netip.Addr, _ int) bool { return subnet.Contains(a) && (!exact || a == subnet.Addr()) }
	}
	if i, err := net.InterfaceByName(link); err == nil {
		return func(_ netip.Addr, index int) bool { return index == i.Index }
	}
	return nil
}

// resolveLink turns a value of --link into that of the nodelist. A valid peer selects the address family.
func resolveLink(link, nodeName string, peer netip.Addr) (string, error) {
	covers := linkFilter(link)
	if covers == nil {
		return link, nil
	}
	addrs := host.Best(nodeName, func(a netip.Prefix, index int) bool {
		return covers(a.Addr(), index) && (!peer.IsValid() || peer.Is4() == a.Addr().Is4())
	})
	switch len(addrs) {
	case 0:
		own, _ := host.Addresses(nodeName)
		return "", fail(api.Refused, "--link %s matches no permanent address that can be used; this node has %s", link, listAddresses(own))
	case 1:
		return addrs[0].String(), nil
	}
	return "", ambiguous("--link "+link, addrs)
}

func ambiguous(subject string, addrs []netip.Addr) error {
	return fail(api.Refused, "%s: this node has the addresses %s, and one of them may be floating; give --link the one that stays here",
		subject, listAddresses(addrs))
}

func listAddresses(addrs []netip.Addr) string { return strings.Trim(fmt.Sprint(addrs), "[]") }

// hasLink reports whether an entry of the nodelist satisfies a value of --link.
func hasLink(n editor.Node, link string) bool {
	covers := linkFilter(link)
	return slices.ContainsFunc(n.Links[:], func(listed string) bool {
		addr, ok := config.ParseAddr(listed)
		if covers == nil || !ok {
			return listed == link
		}
		i := host.Interface(addr)
		return i != nil && covers(addr, i.Index)
	})
}
