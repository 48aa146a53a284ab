//go:build system

package interop

import (
	"fmt"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// burstTimeout detects a client that is stuck, and is not a speed target.
const burstTimeout = 5 * time.Minute

// burstClients returns the command of testdata/burst.c for each library and IPC protocol.
func burstClients(t *testing.T) map[string][]string {
	program, ours := netns.BuildC(t, "testdata/burst.c", "cpg"), netns.BuildLibraries(t)
	return map[string][]string{"stock": {program}, "libqb": with(ours, program), "coroipc": with(ours, ipcVariable+"=coroipc", program)}
}

func awaitBursts(t *testing.T, clients []*netns.Proc) {
	t.Helper()
	for _, p := range clients {
		code, exited := p.Wait(burstTimeout)
		if t.Log(p.Output()); !exited || code != 0 {
			t.Fatalf("the client has exited: %t, with status %d", exited, code)
		}
	}
}

// TestSendInCallback sends a whole state without reading, as pmxcfs and dlm_controld do for a node that joins.
func TestSendInCallback(t *testing.T) {
	t.Parallel()
	commands := burstClients(t)
	c := netns.New(t, netns.Options{Nodes: 3, Transport: netns.Knet, TokenMS: 5000, Daemon: netns.GoDaemon(t)})
	ring := c.UpAndFormed(formTimeout)
	long := harness.Has(harness.Long)
	for _, load := range []struct {
		name                string
		nodes, members      int // of a group
		size, mib, shortMiB int // per sender
	}{
		{"64B", 1, 1, 64, 256, 1},
		{"1kB", 1, 1, 1000, 256, 8},
		{"270kB", 1, 1, 270000, 256, 16},
		{"10MB", 1, 1, 10 << 20, 260, 20},
		{"three-groups", 3, 1, 8000, 256, 4},
		{"one-group", 3, 3, 8000, 150, 4},
	} {
		for library, command := range commands {
			t.Run(load.name+"/"+library, func(t *testing.T) {
				mib := load.shortMiB
				if long || library == "stock" && load.name == "270kB" {
					mib = load.mib
				}
				if library == "coroipc" && load.size < 1000 {
					mib = min(mib, 16) // each message costs a round trip to the daemon, so 256 MiB take a quarter of an hour
				}
				var clients []*netns.Proc
				for i, n := range c.Nodes[:load.nodes] {
					group := fmt.Sprint(load.name, library, i/load.members)
					argv := append(command, group, strconv.Itoa(load.members), strconv.Itoa(load.size), strconv.Itoa(mib<<20/load.size))
					clients = append(clients, n.Spawn(group, argv...))
				}
				awaitBursts(t, clients)
			})
		}
	}
	if now := c.WaitRing(formTimeout); now != ring {
		t.Errorf("ring %s, before %s", now, ring)
	}
}

// TestUpgradeWithBacklog carries unread events to the latest release and back.
func TestUpgradeWithBacklog(t *testing.T) {
	t.Parallel()
	commands, current := burstClients(t), netns.GoDaemon(t)
	released := release.Program(t, release.Latest, "daemon/cmd/corosync")
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	// The backlog must be transferred within a second, also while other tests occupy the CPUs.
	realTime := []netns.KV{{Key: "sched_rr", Value: "yes"}, {Key: "move_to_root_cgroup", Value: "no"}}
	c := netns.New(t, netns.Options{TokenMS: 5000, Daemon: current, System: realTime})
	c.UpAndFormed(formTimeout)
	n, gate := c.Node(1), filepath.Join(t.TempDir(), "read")
	var clients []*netns.Proc
	for library, command := range commands {
		p := n.Spawn(library, append(command, library, "1", "1001", "3000", gate)...)
		printsTimes(c, p, "sent", 1)
		clients = append(clients, p)
	}
	n.Exec(cfgtool, "--replace", released)
	n.Exec(cfgtool, "--replace", current.Path)
	n.Exec("touch", gate)
	awaitBursts(t, clients)
}
