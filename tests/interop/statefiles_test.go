//go:build system

package interop

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// TestStateFilesOfReleases starts this tree on the ring id, ev_tracking and blackbox files that each release wrote, and then the
// release on the files that this tree wrote.
func TestStateFilesOfReleases(t *testing.T) {
	t.Parallel()
	for _, commit := range release.All() {
		t.Run(commit, func(t *testing.T) {
			const blackboxTool = "libcorosync-go/cmd/corosync-blackbox"
			released := netns.Daemon{Name: "go", Path: release.Program(t, commit, "daemon/cmd/corosync")}
			theirs, ours := release.Program(t, commit, blackboxTool), netns.BuildGo(t, blackboxTool)
			current, quorumtool := netns.GoDaemon(t), netns.BuildGo(t, "libcorosync-go/cmd/corosync-quorumtool")
			c := netns.New(t, netns.Options{Listed: 2, Daemon: released, Quorum: []netns.KV{{Key: "expected_votes_tracking", Value: "1"}}})
			n, votes, lastRing := c.Node(1), 2, uint64(0)
			expects := func() error {
				st, err := n.Status()
				if got := st.Fields["Expected votes"]; err == nil && got != strconv.Itoa(votes) {
					err = fmt.Errorf("%s expected votes, want %d", got, votes)
				}
				return err
			}
			for _, n.Daemon = range []netns.Daemon{released, current, released} {
				n.Start()
				_, seq, _ := strings.Cut(c.WaitRing(formTimeout, 1), ".")
				ring, err := strconv.ParseUint(seq, 16, 64)
				if err != nil || ring <= lastRing {
					t.Fatalf("ring sequence %q after %x: %v", seq, lastRing, err)
				}
				c.Eventually(formTimeout, expects)
				lastRing, votes = ring, votes+2
				n.Exec(quorumtool, "-e", strconv.Itoa(votes))
				c.Eventually(formTimeout, expects)
				n.Exec(ours) // makes the daemon write the file
				n.Stop()

				_, want, _ := strings.Cut(n.Exec("sh", "-c", `"$0" 2>/dev/null`, theirs), "Dumping")
				_, got, _ := strings.Cut(n.Exec("sh", "-c", `"$0" 2>/dev/null`, ours), "Dumping")
				if got != want || !strings.Contains(got, "A new membership (1."+seq+")") {
					t.Fatalf("blackbox of ring %s:\n%s\nthe release reads:\n%s", seq, got, want)
				}
			}
		})
	}
}
