//go:build cluster

package netns

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// safeLab has three nodes. Node 3 can be made to miss the messages of a client, while it still forwards the token.
type safeLab struct {
	*Cluster
	members []*Proc // on nodes 1 and 2
	seen    [2]int  // length of the output that has been checked
}

func newSafeLab(t *testing.T, third *Daemon) *safeLab {
	ours := withPlugins(t)
	if third == nil {
		third = &ours
	}
	totem := []KV{{Key: "fail_recv_const", Value: "1000000"}}
	l := &safeLab{Cluster: New(t, Options{Nodes: 3, Daemons: []Daemon{ours, ours, *third}, Totem: totem})}
	l.UpAndFormed(patience)
	return l
}

// join runs a client on the first nodes, and waits until each has seen all of them.
func (l *safeLab) join(nodes int, argv ...string) {
	for _, n := range l.Nodes[:nodes] {
		l.members = append(l.members, n.Spawn("member", argv...))
		l.Eventually(patience, func() error { return endsWith(l.members[len(l.members)-1], "\n") })
	}
	l.members = l.members[:2]
	for i, p := range l.members {
		l.Eventually(patience, func() error { return endsWith(p, fmt.Sprintf("members %d\n", nodes)) })
		l.seen[i] = len(p.Output())
	}
}

func endsWith(p *Proc, want string) error {
	if got := p.Output(); !strings.HasSuffix(got, want) {
		return fmt.Errorf("output %q does not end with %q", got, want)
	}
	return nil
}

// expect waits until both clients have printed exactly these further lines.
func (l *safeLab) expect(want string) {
	l.t.Helper()
	for i, p := range l.members {
		l.Eventually(patience, func() error {
			if got := p.Output()[l.seen[i]:]; got != want {
				return fmt.Errorf("the client on node %d printed %q, want %q", i+1, got, want)
			}
			return nil
		})
		l.seen[i] += len(want)
	}
}

func (l *safeLab) dropLarger(size int) {
	if err := l.Node(3).DropLarge(size); err != nil {
		l.t.Skip("skip: ", err)
	}
}

// withhold sends an agreed message and a safe one that node 3 does not get. Only the first is delivered.
func (l *safeLab) withhold() {
	l.t.Helper()
	l.dropLarger(900)
	l.members[0].Signal(unix.SIGUSR1)
	l.expect("agreed\n")
	l.members[0].Signal(unix.SIGUSR2)
	time.Sleep(300 * time.Millisecond) // hundreds of rotations
	l.expect("")
}

// exercise lets node 3 catch up, and then fail while it lacks a safe message.
func (l *safeLab) exercise(afterFailure string) {
	l.t.Helper()
	l.withhold()
	l.Node(3).DropInbound()
	l.expect("safe\n")
	l.withhold()
	l.Node(3).Kill()
	l.expect(afterFailure)
}

// TestSafeDelivery: a safe message waits for a node that lacks it. If that node fails, it follows the transitional configuration.
func TestSafeDelivery(t *testing.T) {
	t.Parallel()
	const transitionalFirst = "members 2\nsafe\nmembers 2\n"
	cClient := func(t *testing.T) string {
		libraries := BuildLibraries(t)
		flags := []string{"-Wno-unused-parameter", "-I" + filepath.Join(harness.Top, "include"), "-L" + libraries, "-Wl,--disable-new-dtags,-rpath," + libraries}
		return compileC(t, "testdata/safemember.c", flags, []string{"cpg", "evs", "pthread"})
	}
	t.Run("go", func(t *testing.T) {
		client, l := BuildGo(t, "tests/netns/testdata/safemember"), newSafeLab(t, nil)
		l.join(3, client)
		l.exercise(transitionalFirst)
	})
	t.Run("cpg", func(t *testing.T) {
		client, l := cClient(t), newSafeLab(t, nil)
		l.join(3, client, "cpg")
		l.exercise("safe\nmembers 2\n")
	})
	t.Run("evs", func(t *testing.T) {
		client, cfgtool, l := cClient(t), BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), newSafeLab(t, nil)
		for _, n := range l.Nodes {
			n.Exec(cfgtool, "--load", "corosync_evs")
		}
		l.join(3, client, "evs")
		l.exercise(transitionalFirst)
	})
	t.Run("waiting for a C daemon", func(t *testing.T) {
		client, l := BuildGo(t, "tests/netns/testdata/safemember"), newSafeLab(t, new(CDaemon()))
		l.join(2, client)
		l.exercise("members 2\nsafe\n")
	})
	t.Run("live upgrade", func(t *testing.T) {
		client, cfgtool, l := BuildGo(t, "tests/netns/testdata/safemember"), BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), newSafeLab(t, nil)
		l.join(3, client)
		l.withhold()
		l.Node(1).Exec(cfgtool, "--replace")
		l.expect("")
		l.Node(3).DropInbound()
		l.expect("safe\n")
	})
}
