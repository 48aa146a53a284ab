//go:build cluster

package netns

import (
	"errors"
	"testing"

	"github.com/corosync-go/corosync/tests/history"
)

// A ring can still split after its last fault is repaired. The load may then stop while the nodes are apart.
func TestSettleAcrossMerge(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 2, Transport: UDPU, Daemon: GoDaemon(t)})
	c.UpAndFormed(formTimeout)
	recorders := c.RecordAll(Load{Rate: 100})
	c.WaitGroup(formTimeout)
	c.Partition([]int{1}, []int{2})
	for _, r := range recorders {
		c.WaitGroup(formTimeout, r.Node.ID)
		r.StopLoad()
		c.Eventually(formTimeout, func() error {
			if len(r.scan().fin) == 0 {
				return errors.New("the marked message has not been delivered")
			}
			return nil
		})
	}
	c.Heal()
	c.Settle(formTimeout)
	c.Judge(history.Options{Settled: true})
}
