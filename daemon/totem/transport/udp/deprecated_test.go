package udp

import (
	"net/netip"
	"testing"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
)

func TestDeprecatedGroupAddr(t *testing.T) {
	if v4, v6 := GroupAddr("lab", 1, false), GroupAddr("lab", 0, true); v4.String() != "239.192.2.215" || v6.String() != "ff15::2d4" {
		t.Errorf("got %v and %v", v4, v6)
	}
}

func TestDeprecatedSetters(t *testing.T) {
	peer := netip.MustParseAddr("10.0.0.2")
	s := transport.Settings{Node: 1}
	s.Links[0] = transport.LinkSettings{Bind: peer.Prev(), Group: GroupAddr("lab", 0, false), Port: DefaultPort, TTL: DefaultTTL}
	u, err := New(transport.Env{Logs: logsys.ToTest(t, logsys.Notice)}, s)
	if err != nil {
		t.Fatal(err)
	}
	if u.SetBlockUnlisted(true); u.accept(peer) {
		t.Error("an unlisted address is accepted")
	}
	if err := u.SetMembers([]transport.Member{{ID: 2, Addrs: [totem.MaxLinks]netip.Addr{peer}}}); err != nil {
		t.Fatal(err)
	}
	if u.Peer(2) == nil || !u.accept(peer) || u.accept(peer.Next()) {
		t.Error("the member list is not in effect")
	}
}
