//go:build vm

package platforms

import "testing"

// Our daemons form a ring across byte orders. C daemons do not: over knet they drop each other's tokens, and over udpu
// their synchronization never ends. Ours logs the reason.
func TestMixedByteOrder(t *testing.T) {
	pair := bootPair(t, newImage(t, s390x, "bookworm"), newImage(t, amd64, "bookworm"), "")
	const warning = "grep 'has a different byte order' /tmp/log"
	for name, totem := range map[string]string{"knet": encrypted, "udpu": "transport: udpu"} {
		t.Run(name, func(t *testing.T) {
			for _, g := range pair {
				g.stopDaemon(t)
			}
			for _, g := range pair {
				g.startDaemon(t, ourDaemon, totem, "")
			}
			awaitQuorum(t, pair)
			exchange(t, pair, "qb")
			for _, g := range pair {
				g.run(t, warning)
				g.run(t, prefix+"/sbin/corosync-status | grep -c ' member  *yes ' | grep -x 2")
			}

			pair[0].stopDaemon(t)
			pair[1].startDaemon(t, cDaemon, totem, "")
			pair[0].startDaemon(t, ourDaemon, totem, "")
			pair[0].await(t, warning)
		})
	}
}
