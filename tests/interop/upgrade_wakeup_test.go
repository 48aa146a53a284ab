//go:build system

package interop

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// A request that a coroipc client sends during a refused upgrade gets its response, even if the new process took the wake-up.
func TestUpgradeRefusedAfterWakeUp(t *testing.T) {
	t.Parallel()
	cfgtool, libraries := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), netns.BuildLibraries(t)
	successor := filepath.Join(t.TempDir(), "successor-consumes wake-ups")
	if err := os.Link(netns.BuildGo(t, "tests/netns/testdata/successor"), successor); err != nil {
		t.Fatal(err)
	}
	c := netns.New(t, netns.Options{Nodes: 1, TokenMS: 3000, Daemon: netns.GoDaemon(t)})
	c.Start()
	c.WaitRing(formTimeout)
	n := c.Node(1)
	client := n.Record(netns.Load{Rate: 100, Via: with(libraries, ipcVariable+"=coroipc")})
	c.WaitGroup(formTimeout)
	for range 5 { // the old daemon may win the race for a wake-up
		if out, err := n.Try(cfgtool, "--replace", successor); !strings.Contains(out, "it has consumed wake-ups") {
			t.Fatalf("%v: %s", err, out)
		}
		client.WaitDelivered(5, formTimeout)
	}
}
