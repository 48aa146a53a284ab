package votequorum

import (
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// pairWithDevice forms a ring of two nodes, and registers a device on the first.
func pairWithDevice(t *testing.T) (first *Engine, poll func(vote bool), deliver func()) {
	c := newCluster(t, 2, net)
	c.Form(1, 2)
	conn := c.connect(1)
	c.check("register", c.register(conn, "dev"), cserr.OK)
	poll = func(vote bool) { c.check("poll", c.status(conn, c.poll(1, "dev", vote)), cserr.OK) }
	return c.engines[1], poll, func() { c.Run() }
}

func TestRingAfterAGapInTheVoteBeginsWithoutQuorum(t *testing.T) {
	for name, tc := range map[string]struct{ gap, delivered, expired, want bool }{
		"no gap":                           {want: true},
		"the ring was working after a gap": {gap: true, delivered: true, want: true},
		"a gap in a broken ring":           {gap: true},
		"the device fell silent":           {expired: true},
	} {
		t.Run(name, func(t *testing.T) {
			e, poll, deliver := pairWithDevice(t)
			poll(true)
			deliver()
			if tc.expired {
				e.qdeviceExpired()
			}
			if tc.gap {
				poll(false)
			}
			if poll(true); tc.delivered {
				deliver()
			}
			e.SyncInit(nil, e.members[:1], e.ring)
			poll(true)
			if e.SyncActivate(); e.told != tc.want {
				t.Errorf("quorum at the start of the ring: %t", e.told)
			}
			if deliver(); !e.told {
				t.Error("no quorum after the start of the ring")
			}
		})
	}
}

func TestWithheldVoteCanEnd(t *testing.T) {
	for name, end := range map[string]func(e *Engine, poll func(bool)){
		"withdrawn":    func(_ *Engine, poll func(bool)) { poll(false) },
		"expired":      func(e *Engine, _ func(bool)) { e.qdeviceExpired() },
		"another ring": func(e *Engine, _ func(bool)) { e.SyncInit(nil, e.members, e.ring) },
	} {
		t.Run(name, func(t *testing.T) {
			e, poll, deliver := pairWithDevice(t)
			deliver()
			e.SyncInit(nil, e.members[:1], e.ring)
			poll(true)
			end(e, poll)
			e.SyncActivate()
			if deliver(); e.told {
				t.Error("the vote still counts")
			}
		})
	}
}
