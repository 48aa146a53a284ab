package incident

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

func TestSurveyRateOfTheCluster(t *testing.T) {
	for _, size := range []int{3, 40, 128, totem.MaxNodes} {
		s := new(scripted).start()
		var members []totem.NodeID
		for id := range size {
			members = append(members, totem.NodeID(id+1))
		}
		s.form(members, nil, members[3:])
		s.syncing = members[1:]
		s.runFor(6)
		const seconds = 4
		before := s.round
		s.runFor(seconds)
		const perRound = 2 * (1 + 1.0/largeEvery)
		// One round more can fall into the period.
		if rate := float64((s.round-before-1)*size) * perRound / seconds; rate <= 0 || rate > 2000 {
			t.Errorf("%d nodes send %.0f probes per second", size, rate)
		}
	}
}
