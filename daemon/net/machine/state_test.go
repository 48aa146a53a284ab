package machine

import (
	"net/netip"
	"testing"

	"go.uber.org/goleak"

	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/net"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestChoose(t *testing.T) {
	addrs := []addrInfo{
		{netip.MustParsePrefix("127.0.0.1/8"), 1, false},
		{netip.MustParsePrefix("10.1.2.3/24"), 2, false},
		{netip.MustParsePrefix("10.1.2.4/24"), 3, false},
		{netip.MustParsePrefix("192.168.7.9/16"), 4, false},
		{netip.MustParsePrefix("fe80::1/64"), 2, false},
	}
	links := map[int]linkInfo{1: {up: true, mtu: 65536}, 2: {up: true, mtu: 1500, names: []string{"eth0"}}, 3: {up: false, mtu: 1400}, 4: {up: true, mtu: 9000}}
	host := snapshot{addrs, links, func(netip.Addr) bool { return false }}
	for _, c := range []struct {
		bind string
		want net.State
	}{
		{"10.1.2.3", net.State{Up: true, Addr: netip.MustParseAddr("10.1.2.3"), Index: 2, MTU: 1500}},
		{"10.1.2.4", net.State{Up: false, Addr: netip.MustParseAddr("10.1.2.4"), Index: 3, MTU: 1400}},
		{"10.1.2.0", net.State{Up: true, Addr: netip.MustParseAddr("10.1.2.3"), Index: 2, MTU: 1500}},
		{"192.168.0.0", net.State{Up: true, Addr: netip.MustParseAddr("192.168.7.9"), Index: 4, MTU: 9000}},
		{"127.0.0.5", net.State{Up: true, Addr: netip.MustParseAddr("127.0.0.5"), Index: 1, MTU: 65536}},
		{"fe80::1%eth0", net.State{Up: true, Addr: netip.MustParseAddr("fe80::1"), Index: 2, MTU: 1500}},
		{"172.16.0.1", net.State{}},
		{"::1", net.State{}},
	} {
		if got := host.choose(netip.MustParseAddr(c.bind)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.bind, got, c.want)
		}
	}
}

func TestWatchLoopback(t *testing.T) {
	l, err := loop.New()
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	m, s, err := New(l).Watch(netip.MustParseAddr("127.0.0.1"), func(net.State) {})
	if err != nil {
		t.Skip(err)
	}
	defer m.Close()
	if !s.Addr.IsValid() || s.Index == 0 {
		t.Fatalf("%+v", s)
	}
	m.Check()
}
