package srp

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/clock"
)

func TestTimersAreTransferredByName(t *testing.T) {
	for which := range numTimers {
		var from, to savedMachine
		from.timers.stopAll()
		from.timers[which] = 7
		from.saveTimers()
		to.deadlines = from.deadlines
		if to.restoreTimers(); to.timers != from.timers {
			t.Errorf("timer %d: got %v, want %v", which, to.timers, from.timers)
		}
	}
}

// Release 06049e7 reads and writes only the list.
func TestPositionalTimers(t *testing.T) {
	list := [...]clock.Instant{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}
	from := savedMachine{positional: list}
	from.restoreTimers()
	to := savedMachine{Machine: from.Machine}
	if to.saveTimers(); to.positional != list {
		t.Errorf("got %v, want %v", to.positional, list)
	}
	d := to.deadlines
	named := [...]clock.Instant{
		*d.token, *d.warning, *d.retransmit, *d.hold, *d.join, *d.sendJoin, *d.consensus, *d.merge, *d.pause, *d.heartbeat, *d.probe, *d.silence,
	}
	if named != list {
		t.Errorf("by name %v, want %v", named, list)
	}
}
