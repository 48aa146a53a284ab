package detector

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// WatchLaggard takes the member that has received least. It reports whether that one loses probes, while a quorum that
// includes a node without the extensions has answered a whole window of them promptly. Fewer can pass this node's own lossy link
// by chance. The probes continue for as long as that holds.
func (d *Detector) WatchLaggard(now clock.Instant, id totem.NodeID) bool {
	p := &d.progress
	if laggard := p.paths.find(id); laggard == nil || laggard.missed == 0 {
		return false
	}
	rounds := max(min(pathmon.Slots-1, int(tuning.LongestWait/2/d.Monitor.Interval)), d.Monitor.Timeout)
	var prompt []totem.NodeID
	for _, path := range p.paths.all {
		if path.Answered>>rounds != 0 && path.missed|path.Queued == 0 && d.terms.of(path.id) != nil {
			prompt = append(prompt, path.id)
		}
	}
	if !d.quorateWith(prompt) || d.allReply(prompt) {
		return false
	}
	d.keepProbing(now)
	return true
}
