//go:build cluster

package locks

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

func TestElectionUnderPartition(t *testing.T) {
	t.Parallel()
	candidate := netns.BuildGo(t, "tests/locks/testdata/candidate")
	c := newCluster(t, 3)
	first := c.Node(1).Spawn("candidate", candidate, "first")
	c.prints(first, "elected")
	second := c.Node(2).Spawn("candidate", candidate, "second")
	minority, majority := c.Node(1).Spawn("observer", candidate), c.Node(3).Spawn("observer", candidate)
	c.prints(minority, "1 first")
	c.prints(majority, "1 first")

	c.Partition([]int{1}, []int{2, 3})
	if c.prints(second, "elected"); !strings.Contains(first.Output(), "deposed") {
		t.Error("there are two leaders")
	}
	c.prints(majority, "2 second")
	c.prints(minority, "unavailable")
	c.prints(c.Node(1).Spawn("late-observer", candidate), "unavailable")
	c.prints(c.Node(1).Spawn("late-candidate", candidate, "third"), "unavailable")
}
