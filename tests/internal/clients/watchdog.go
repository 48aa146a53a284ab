package clients

import (
	"time"

	"github.com/corosync-go/corosync/tests/internal/faults"
)

const (
	// ProxmoxTimeout is how long an HA node of Proxmox VE survives without a successful write.
	ProxmoxTimeout = time.Minute
	// sbdTimeout is the default of SBD_WATCHDOG_TIMEOUT.
	sbdTimeout = 5 * time.Second
	// watchdogFencingTimeout is the usual stonith-watchdog-timeout.
	watchdogFencingTimeout = 2 * sbdTimeout
)

// proxmox returns the nodes whose HA watchdog expires.
func (r Run) proxmox() (reset Set) {
	for _, id := range r.All().IDs() {
		if faults.MeasureGaps(r.Commits(id), r.From, r.To).Longest >= ProxmoxTimeout {
			reset = reset.Union(SetOf(id))
		}
	}
	return reset
}

// sbd returns the nodes that diskless sbd resets.
func (r Run) sbd() (reset Set) {
	for i, trace := range r.Traces {
		if trace.sbdResetsBy(r.To) {
			reset = reset.Union(SetOf(i + 1))
		}
	}
	return reset
}

// sbdResetsBy models a watchdog that is fed only while the daemon responds and reports quorum.
func (t Trace) sbdResetsBy(deadline time.Duration) bool {
	var fed time.Duration
	feeding, paused := true, false
	for e, quorate := range t.withQuorum() {
		if e.At > deadline || !feeding && e.At-fed >= sbdTimeout {
			break
		}
		if feeding {
			fed = e.At
		}
		paused = e.Kind == Paused || paused && e.Kind != Resumed
		feeding = quorate && !paused
	}
	return !feeding && deadline-fed >= sbdTimeout
}
