package votequorum

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// settleTime is the wait with the default timeout.
const settleTime = 26*time.Second + noticeTime

// keepPolling lets time pass while the devices of some nodes repeat their vote.
func (c *cluster) keepPolling(d time.Duration, vote bool, nodes ...totem.NodeID) {
	c.t.Helper()
	for ; d > 0; d -= 2 * time.Second {
		for _, id := range nodes {
			c.check("poll", c.status(c.connect(id), c.poll(id, qdeviceName, vote)), cserr.OK)
		}
		c.Advance(min(d, 2*time.Second))
		c.Run()
	}
}

func TestMovedVoteSettles(t *testing.T) {
	vote := func(cast bool) func(*cluster, *servicetest.Conn) {
		return func(c *cluster, device *servicetest.Conn) {
			c.check("poll", c.status(device, c.poll(1, qdeviceName, cast)), cserr.OK)
		}
	}
	for name, tc := range map[string]struct {
		meanwhile func(*cluster, *servicetest.Conn)
		quorate   bool
	}{
		"it is repeated":  {vote(true), true},
		"it is withdrawn": {vote(false), false},
		"the device restarts": {func(c *cluster, device *servicetest.Conn) {
			c.check("register", c.register(device, qdeviceName), cserr.OK)
			vote(true)(c, device)
		}, false},
		"the ring changes": {func(c *cluster, _ *servicetest.Conn) { c.Form(1) }, false},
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
			c.keepPolling(settleTime-50*time.Millisecond, true, 1)
			waits := func() bool { return e.api.DB().Has("runtime.votequorum." + keyVoteWait) }
			if !waits() {
				t.Error("the wait is not published")
			}
			if tc.meanwhile(c, device); e.told {
				t.Fatal("the vote counts at once")
			}
			c.Advance(50 * time.Millisecond)
			if c.Run(); e.told != tc.quorate || e.told && waits() {
				t.Errorf("quorate is %v, waits is %v", e.told, waits())
			}
		})
	}
}

// The node still reports the quorum of the old ring when the vote returns, but the other half may have had it meanwhile.
func TestVoteAfterAGapAndASplitSettles(t *testing.T) {
	for name, tc := range map[string]struct {
		conf  keys
		waits bool
	}{
		"a witness":                       {withWitness(nil), true},
		"corosync-qnetd, by another tool": {keys{"quorum.device.model": "net", keyQnetdHost: "w"}, true},
		"another device":                  {net, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, tc.conf)
			if !c.quorateWith(false, 1, 2) {
				t.Fatal("no quorum at first")
			}
			c.Form(1)
			if c.keepPolling(settleTime-time.Second, true, 1); c.engines[1].told == tc.waits {
				t.Errorf("quorate is %v during the wait", tc.waits)
			}
			if c.keepPolling(2*time.Second, true, 1); !c.engines[1].told {
				t.Error("the vote does not count")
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
		c.check("poll", c.status(c.connect(id), c.poll(id, qdeviceName, true)), cserr.OK)
	}
	c.Advance(10 * time.Millisecond)
	if c.Run(); !c.engines[1].us.has(ipcmsg.VotequorumNodeQdeviceCastVote) {
		t.Error("the vote does not count yet")
	}
}

// A restarted corosync-qdevice does not report that its predecessor had lost the vote.
func TestRestartOfTheDeviceIsAGap(t *testing.T) {
	for name, tc := range map[string]struct {
		events string // r: restart, p: poll, s: split
		waits  bool
	}{
		"after the split":             {"srp", true},
		"no poll before the split":    {"rsp", true},
		"the whole ring has the vote": {"rpsp", false},
		"after the decision":          {"sprp", false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, withWitness(nil))
			if !c.quorateWith(true, 1, 2) {
				t.Fatal("no quorum at first")
			}
			for _, event := range tc.events {
				switch event {
				case 'r':
					c.check("register", c.register(c.connect(1), qdeviceName), cserr.OK)
				case 'p':
					c.keepPolling(100*time.Millisecond, true, 1)
				case 's':
					c.Form(1)
				}
			}
			if c.keepPolling(settleTime-time.Second, true, 1); c.engines[1].told == tc.waits {
				t.Errorf("quorate is %v during the wait", tc.waits)
			}
			if c.keepPolling(2*time.Second, true, 1); !c.engines[1].told {
				t.Error("the vote does not count")
			}
		})
	}
}
