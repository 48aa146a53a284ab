package driver

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
)

func TestDeprecatedSetters(t *testing.T) {
	x := newCluster(t, 2, 1, simnet.Conditions{Delay: time.Millisecond})
	x.wait(time.Minute, "ring of two", x.formed(1, 2))
	n := x.nodes[0]
	stats := n.cfg.Transport.Stats

	if err := n.SetMembers(x.list[:1]); err != nil || len(n.NodeAddrs(2)) != 0 {
		t.Fatalf("removing node 2: %v, addresses %v", err, n.NodeAddrs(2))
	}
	x.wait(time.Minute, "ring of one", x.formed(1))
	x.wait(time.Minute, "node 2 is blocked", func() bool { return stats().RxRejected > 0 })

	n.SetBlockUnlisted(false)
	received := stats().RxDatagrams
	x.wait(time.Minute, "node 2 is accepted", func() bool { return stats().RxDatagrams > received })

	if err := n.SetMembers(x.list); err != nil {
		t.Fatal(err)
	}
	x.wait(time.Minute, "ring of two again", x.formed(1, 2))

	if err := (&Driver{cfg: Config{Transport: &wireTap{}}}).SetMembers(x.list); err == nil {
		t.Error("SetMembers succeeds on a transport that does not support it")
	}
}
