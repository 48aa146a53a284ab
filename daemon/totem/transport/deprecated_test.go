package transport

import (
	"net/netip"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

func TestDeprecatedStatus(t *testing.T) {
	addr := netip.MustParseAddr("fe80::1%eth0")
	members := []Member{{ID: 1, Addrs: [totem.MaxLinks]netip.Addr{addr}}}
	want := totem.LinkStatus{Enabled: true, Connected: true, MTU: 1400, Src: "fe80::1"}
	if s := SimpleStatus(1, MemberAddr(members, 1), 1400, true, true); !s.Reachable || s.Links[0] != want {
		t.Errorf("member: %+v", s)
	}
	if s := SimpleStatus(2, MemberAddr(members, 2), 1400, true, true); s != (totem.NodeStatus{NodeID: 2}) {
		t.Errorf("unlisted node: %+v", s)
	}
	if s := SimpleRingStatus(netip.Addr{}, addr); len(s) != 1 || s[0].Name != "0 fe80::1" {
		t.Errorf("ring: %+v", s)
	}
}
