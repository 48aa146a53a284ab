package srp

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

func TestForecastDropsNodesThatMovedOn(t *testing.T) {
	var f forecast
	s, c, now := gatheringOf(1, 2, 3, 4), testConfig(1), instant(time.Second)
	f.installed(s.memb)
	f.gathering(now, true, c.Token)
	f.committed(secondRing)
	expect(t, "an attempted ring was missed", f.missed(secondRing, firstRing), false)
	expect(t, "revised without evidence", f.revise(&c, now, s, nil), false)

	f.heardOn(totem.RingID{Rep: 3, Seq: 8}, 4)
	f.admitted(2)
	expect(t, "revised", f.revise(&c, now, s, nil), true)
	expectList(t, "at once", f.remaining, 1, 2, 3)
	f.revise(&c, now.Add(c.Token), s, nil)
	expectList(t, "without a JOIN of node 3", f.remaining, 1, 2)
}
