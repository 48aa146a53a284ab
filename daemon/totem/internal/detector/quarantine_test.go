package detector

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// isolatedBy returns the first of four nodes, after some of the others have quarantined it.
func isolatedBy(nodes ...totem.NodeID) (*Detector, clock.Instant) {
	cfg, d := withShortToken(4), new(Detector)
	cfg.Echo, cfg.Logf = false, func(string, ...any) {}
	d.Configure(cfg)
	d.Gathering(start)
	for _, id := range cfg.Nodes[1:] {
		d.Announced(id, wire.Terms{}, true)
	}
	now := start.Add(cfg.Token)
	for _, id := range nodes {
		d.Probed(now, id, true, &wire.Health{Flags: wire.HealthExcluded})
	}
	return d, now
}

func TestIsolationEndsWhenTheLastAccuserExits(t *testing.T) {
	d, _ := isolatedBy(2000, 3000)
	for _, id := range []totem.NodeID{4000, 2000, 2000, 3000} {
		if !d.Isolated() {
			t.Fatalf("the isolation has ended before node %d exits", id)
		}
		d.Left(id)
	}
	if d.Isolated() {
		t.Error("the isolation continues")
	}
}

func TestIsolationAfterTheAccuserCrashes(t *testing.T) {
	for name, c := range map[string]struct {
		reply    wire.HealthFlags
		isolated bool
	}{
		"another node knows of no quarantine": {wire.HealthReply, false},
		"another node upholds it":             {wire.HealthReply | wire.HealthExcluded, true},
		"no reply arrives":                    {0, true},
	} {
		d, now := isolatedBy(2000)
		for end := now.Add(d.cfg.detection()); now < end; now = d.NextRound(now) {
			if d.Round(now, now, []totem.NodeID{1000}, false); d.Watches(3000) && c.reply != 0 {
				d.Probed(now, 3000, false, &wire.Health{Flags: c.reply, Round: d.Monitor.Round()})
			}
		}
		if d.Isolated() != c.isolated {
			t.Errorf("%s: isolated = %v", name, d.Isolated())
		}
	}
}
