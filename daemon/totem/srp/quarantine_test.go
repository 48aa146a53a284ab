package srp

import (
	"testing"
	"time"
)

func TestEvictionWaitsOnlyForTheLastTokenOfARecovery(t *testing.T) {
	for name, c := range map[string]struct {
		rotations int
		tokenAge  time.Duration
		failed    nodeSet
		waits     bool
	}{
		"last rotation":       {1, time.Millisecond, nodeSet{3}, true},
		"earlier rotation":    {0, time.Millisecond, nodeSet{3}, false},
		"token is overdue":    {1, time.Second, nodeSet{3}, false},
		"this node withdraws": {1, time.Millisecond, nodeSet{2, 3}, false},
	} {
		m := Machine{now: instant(time.Minute), members: *membershipOf(1, 2, 3)}
		m.members.state, m.recovery.rotationCount, m.order.tokenAt = Recovery, c.rotations, m.now.Add(-c.tokenAge)
		expect(t, name, m.awaitsLastToken(c.failed), c.waits)
	}
}
