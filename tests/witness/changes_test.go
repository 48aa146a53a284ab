//go:build system

package witness

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

func TestChangesRestartNothing(t *testing.T) {
	requirePeers(t)
	t.Parallel()
	for size := 1; size <= harness.Pick(harness.Long, 1, 2); size++ {
		t.Run(fmt.Sprintf("%dand%[1]d", size), func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, size)
			c.place(c.hosts['B'][0])
			start, before, first := now(), c.running(), c.hosts['W'][0]
			step := func(name string, change func()) {
				c.subject = name
				change()
				c.pass(harness.Pick(harness.Long, time.Second, faultDuration))
				c.await(c.health)
				c.checkUndisturbed(c.members, start, before)
			}
			step("add", func() { c.addWitness(first) })
			step("replace", func() { c.addWitness(first + 1) })
			step("replace a dead witness", func() {
				c.powerOff(first + 1)
				c.addWitness(first)
			})
			step("remove", func() {
				c.sh(1, "corosyncctl witness remove")
				c.qnetd = ""
			})
			c.checkKeys()
		})
	}
}
