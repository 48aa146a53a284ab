package machine

import (
	"net/netip"
	"os"
	"strconv"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/net"
)

// Other netlink families need kernel modules that a host may lack.
func TestWatchOpensOnlyNetlinkRoute(t *testing.T) {
	l, err := loop.New()
	must(t, err)
	defer l.Close()
	m, _, err := New(l).Watch(netip.MustParseAddr("127.0.0.1"), func(net.State) {})
	must(t, err)
	defer m.Close()
	entries, err := os.ReadDir("/proc/self/fd")
	must(t, err)
	families := map[int]bool{}
	for _, e := range entries {
		fd, err := strconv.Atoi(e.Name())
		must(t, err)
		if domain, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DOMAIN); domain == unix.AF_NETLINK {
			family, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PROTOCOL)
			must(t, err)
			families[family] = true
		}
	}
	if len(families) != 1 || !families[unix.NETLINK_ROUTE] {
		t.Errorf("open netlink families: %v", families)
	}
}
