package replica_test

import (
	"fmt"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// A rollback gives a history a second identity. The copies with the first one must neither outvote nor block it.
func TestIdentityLostInRollback(t *testing.T) {
	for _, nodes := range []int{2, 3} {
		for _, sessions := range []int{0, 100} {
			t.Run(fmt.Sprintf("%d nodes, %d more sessions", nodes, sessions), func(t *testing.T) {
				a := newAudit(t, 1)
				rolledBack := false
				a.Durable, a.Protocol2 = true, func(*replicatest.Node) bool { return rolledBack }
				a.Start(nodes)
				write := func() {
					for before := a.acks; a.acks == before; a.Rest() {
						a.act()
					}
				}
				write()

				// The last node receives an image from release 1bd4f04, and then remains as the only voter.
				others, last := a.Nodes[:nodes-1], a.Nodes[nodes-1]
				rolledBack = true
				a.Restart(a.Nodes...)
				rolledBack = false
				a.Damage(last)
				a.Restart(last)
				for _, n := range others {
					a.Stop(n)
				}
				for range sessions {
					a.Restart(last)
				}
				if !last.Machine.Serving() {
					a.Failf("node %d is %v", last.ID, last.Machine.Phase())
				}
				write()

				a.Restart(a.Nodes...)
				a.finish()
			})
		}
	}
}
