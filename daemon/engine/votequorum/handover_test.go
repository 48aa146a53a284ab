package votequorum

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/handover"
)

// A live upgrade neither cancels nor extends the time in which a new member upholds quorum without having sent its votes.
func TestUpgradeKeepsAgreementDeadline(t *testing.T) {
	c := newCluster(t, 3, keys{"runtime.config.totem.token": 2000})
	c.Form(1, 2)
	e, router := c.engines[1], c.Node(1).Router
	e.SyncInit(nil, []totem.NodeID{1, 3}, e.api.Ring())
	c.Advance(1200 * time.Millisecond)

	saved := handover.Save()
	e.Hand(saved, nil)
	e.agreement.stop() // the timer ends with the old process
	restored, err := handover.Open(saved.Bytes(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if e.Hand(restored, nil); saved.Err() != nil || restored.Err() != nil {
		t.Fatalf("save: %v; restore: %v", saved.Err(), restored.Err())
	}

	c.Advance(700 * time.Millisecond)
	if !router.Quorum().Quorate {
		t.Fatal("quorum was lost before the deadline")
	}
	c.Advance(200 * time.Millisecond)
	if router.Quorum().Quorate {
		t.Error("still quorate after the deadline")
	}
}
