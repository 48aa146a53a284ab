//go:build cluster

package netns

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestHarnessFollowsSuccessor(t *testing.T) {
	t.Parallel()
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	c := New(t, Options{TokenMS: -1, Daemon: GoDaemon(t)})
	n := c.Node(1)
	for _, args := range [][]string{{"-f"}, {}} {
		for signal, want := range map[unix.Signal]int{unix.SIGTERM: 0, unix.SIGKILL: -9, unix.SIGABRT: 2} {
			n.Daemon.Args = args
			c.UpAndFormed(patience)
			for range 2 {
				before := n.Proc().PID()
				n.Exec(cfgtool, "--replace")
				c.WaitRing(patience)
				if n.Proc().PID() == before {
					t.Errorf("the process is still %d", before)
				}
			}
			n.Proc().Signal(signal)
			if code, exited := n.Proc().Wait(patience); !exited || code != want {
				t.Fatalf("%v, %v: exited %v with %d, want %d", args, signal, exited, code, want)
			}
		}
	}
}
