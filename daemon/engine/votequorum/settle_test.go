package votequorum

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// settleTime is the wait with the default timeout.
const settleTime = 6*time.Second + noticeTime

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
		"it is repeated in a new ring": {func(c *cluster, device *servicetest.Conn) {
			c.Form(1)
			vote(true)(c, device)
		}, true},
		"it has a gap": {func(c *cluster, device *servicetest.Conn) {
			vote(false)(c, device)
			vote(true)(c, device)
		}, false},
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

func TestVoteOutlastsACrashByLessThanTheOtherHalfWaits(t *testing.T) {
	for name, tc := range map[string]struct {
		conf             keys
		restart, quorate bool
	}{
		"a witness":                       {withWitness(nil), false, false},
		"a witness that is restarted":     {withWitness(nil), true, true},
		"corosync-qnetd, by another tool": {keys{"quorum.device.model": "net", keyQnetdHost: "w"}, false, false},
		"another device":                  {net, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, tc.conf)
			if !c.quorateWith(true, 1, 2) || !c.quorateWith(true, 1) {
				t.Fatal("no quorum at first")
			}
			e, device := c.engines[1], c.connect(1)
			c.check("vote", c.status(device, c.poll(1, "dev", true)), cserr.OK)
			device.Disconnect()
			if c.Advance(time.Second); !e.told {
				t.Fatal("there is no time for a restart")
			}
			if tc.restart {
				c.check("vote", c.status(c.connect(1), c.poll(1, "dev", true)), cserr.OK)
				c.connect(1).Disconnect() // any other client
			}
			if c.Advance(settleTime - noticeTime - time.Second + time.Millisecond); e.told != tc.quorate {
				t.Errorf("quorate is %v", e.told)
			}
		})
	}
}

// Otherwise a failure of the other half soon after its return would meet a gap in the vote.
func TestMergeEndsTheWaitForTheVote(t *testing.T) {
	c := newCluster(t, 2, withWitness(nil))
	if !c.quorateWith(true, 1, 2) || c.quorateWith(false, 1) {
		t.Fatal("the split has not cost quorum")
	}
	c.Form(1, 2)
	for id := range c.engines {
		c.check("poll", c.status(c.connect(id), c.poll(id, "dev", true)), cserr.OK)
	}
	c.Advance(10 * time.Millisecond)
	if c.Run(); !c.engines[1].us.has(ipcmsg.VotequorumNodeQdeviceCastVote) {
		t.Error("the vote does not count yet")
	}
}
