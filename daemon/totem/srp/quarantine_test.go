package srp

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func TestInstallingLastsFromTheLastRotationsUntilTheTokenReturns(t *testing.T) {
	installed := instant(time.Minute)
	for name, c := range map[string]struct {
		state      State
		rotations  int
		tokenAfter time.Duration
		installing bool
	}{
		"earlier rotation":   {Recovery, 0, time.Second, false},
		"last rotation":      {Recovery, 1, time.Second, true},
		"token is lost":      {Gather, 1, time.Second, false},
		"just installed":     {Operational, 0, 0, true},
		"token has returned": {Operational, 0, time.Millisecond, false},
	} {
		m := Machine{members: *membershipOf(1, 2, 3)}
		m.detector.Installed(installed, m.members.memb, nil)
		m.members.state, m.recovery.rotationCount, m.order.tokenAt = c.state, c.rotations, installed.Add(c.tokenAfter)
		expect(t, name, m.installing(), c.installing)
	}
}

// A slow link can hold a probe for longer than the readmission takes.
func TestProbeFromBeforeTheReadmissionExcludesNobody(t *testing.T) {
	w := ring(t, 3, func(c *Config) { c.Adapt = true })
	w.runFor(10 * time.Second)
	m := w.node(3).m
	for _, c := range []struct {
		ring     totem.RingID
		isolated bool
	}{{totem.RingID{Rep: 1, Seq: m.members.ring.Seq - ringStep}, false}, {totem.RingID{}, true}} {
		h := wire.Health{Flags: wire.HealthExcluded | wire.HealthReply, Uptime: time.Hour, Ring: c.ring}
		m.receiveProbe(1, h.Append(nil), false)
		expect(t, "isolated by a probe of ring "+c.ring.String(), m.detector.Isolated(), c.isolated)
	}
}
