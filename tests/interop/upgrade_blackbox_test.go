//go:build system

package interop

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// A dump has the records of all earlier daemons, once each and in order. Tracing makes them span several pieces.
func TestUpgradeKeepsBlackbox(t *testing.T) {
	t.Parallel()
	cfgtool, blackbox := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), netns.BuildGo(t, "libcorosync-go/cmd/corosync-blackbox")
	c := netns.New(t, netns.Options{TokenMS: 3000, Daemon: netns.GoDaemon(t), Logging: []netns.KV{{Key: "debug", Value: "trace"}}})
	c.UpAndFormed(formTimeout)
	n, want := c.Node(1), []string{"A new membership"}
	n.Exec(cfgtool, "--replace") // tracing has to continue
	client := n.Record(netns.Load{Rate: 2000})
	client.WaitDelivered(1500, formTimeout)
	client.Leave()
	for i := range 4 {
		missing := fmt.Sprintf("/missing-%d", i)
		if out, err := n.Try(cfgtool, "--replace", missing); err == nil {
			t.Fatal(out)
		}
		want = append(want, "fork/exec "+missing)
		n.Exec(cfgtool, "--replace")
	}
	dump, previous := n.Exec("sh", "-c", `"$0" >/run/dump && cat /run/dump`, blackbox), 0
	if len(dump) < 256<<10 {
		t.Errorf("the dump has only %d bytes", len(dump))
	}
	for _, text := range want {
		at := strings.Index(dump, text)
		if count := strings.Count(dump, text); count != 1 || at < previous {
			t.Errorf("%q appears %d times, first at %d; the previous record is at %d", text, count, at, previous)
		}
		previous = at
	}
}
