package votequorum

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func TestMovedVoteSettles(t *testing.T) {
	vote := func(cast bool) func(*cluster, *servicetest.Conn) {
		return func(c *cluster, device *servicetest.Conn) {
			c.check("poll", c.status(device, c.poll(1, "dev", cast)), cserr.OK)
		}
	}
	for name, tc := range map[string]struct {
		meanwhile func(*cluster, *servicetest.Conn)
		quorate   bool
	}{
		"it is repeated":     {vote(true), true},
		"it is withdrawn":    {vote(false), false},
		"the device crashes": {func(_ *cluster, device *servicetest.Conn) { device.Disconnect() }, false},
		"the ring changes":   {func(c *cluster, _ *servicetest.Conn) { c.Form(1) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, withWitness(nil))
			if !c.quorateWith(true, 1, 2) || c.quorateWith(false, 1) {
				t.Fatal("the split has not cost quorum")
			}
			e, device := c.engines[1], c.connect(1)
			vote(true)(c, device)
			c.Advance(settleTime - 50*time.Millisecond)
			if tc.meanwhile(c, device); e.told {
				t.Fatal("the vote counts at once")
			}
			c.Advance(50 * time.Millisecond)
			if c.Run(); e.told != tc.quorate {
				t.Errorf("quorate is %v", e.told)
			}
		})
	}
}
