//go:build system

package ctl

import (
	"fmt"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// The cluster grows to three nodes and shrinks to one. Nothing restarts corosync-qdevice, which exits if it dislikes the votes.
func TestResizeWithAQuorumDevice(t *testing.T) {
	netns.Need(t, "corosync-qdevice", "corosync-qnetd")
	t.Parallel()
	for algorithm, votesOfThree := range map[string]int{"ffsplit": 4, "lms": 5} {
		t.Run(algorithm, func(t *testing.T) {
			const device = "\tdevice {\n\t\tmodel: net\n\t\tvotes: 1\n\t\tnet {\n\t\t\thost: 10.77.0.4\n\t\t\ttls: off\n\t\t\talgorithm: %s\n\t\t}\n\t}\n"
			c := newCluster(t, netns.Options{Nodes: 4, Listed: 2, QuorumText: fmt.Sprintf(device, algorithm)})
			start := func(id int, name string, args ...string) {
				c.sh(id, 0, "mkdir -p /run/"+name)
				c.Node(id).Spawn(name, append([]string{name, "-f"}, args...)...)
			}
			awaitVotes := func(votes int, ids ...int) {
				for _, id := range ids {
					c.sh(id, 0, fmt.Sprintf("until corosync-quorumtool -s | grep 'Total votes: *%d' && corosync-qdevice-tool -s; do sleep 0.2; done", votes))
				}
			}
			start(4, "corosync-qnetd", "-s", "off")
			start(1, "corosync-qdevice")
			start(2, "corosync-qdevice")
			awaitVotes(3, 1, 2)
			defer c.guard(1)()

			c.ctl(3, done, c.invite(1))
			start(3, "corosync-qdevice")
			awaitVotes(votesOfThree, 1, 2, 3)
			c.agree(votesOfThree, 3, 1, 2, 3)
			c.stop(3)
			c.WaitRing(timeout, 1, 2)
			if algorithm == "ffsplit" {
				c.ctl(1, needsForce, "remove n2", "lack the quorum")
			}
			c.ctl(1, done, "remove n3")
			awaitVotes(3, 1, 2)
			c.agree(3, 2, 1, 2)
			c.ctl(1, done, "remove n2")
			c.sh(1, 0, "corosync-qdevice-tool -s && corosync-quorumtool -s")
		})
	}
}
