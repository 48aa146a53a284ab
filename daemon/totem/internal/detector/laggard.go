package detector

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// longestWatch limits the window in large rings, whose rounds are slow. Clients wait meanwhile, and Proxmox VE's watchdog expires
// after 60 s. Each round covers more paths there.
const longestWatch = 15 * time.Second

// WatchLaggard takes the member that has received least. It reports whether that one loses probes, while a quorum that
// includes a node without the extensions has answered a whole window of them promptly. Fewer can pass this node's own lossy link
// by chance. The probes continue for as long as that holds.
func (d *Detector) WatchLaggard(now clock.Instant, id totem.NodeID) bool {
	p := &d.progress
	if laggard := p.paths.find(id); laggard == nil || laggard.missed == 0 {
		return false
	}
	rounds := max(min(window-1, int(longestWatch/d.cfg.interval())), d.cfg.patience())
	var prompt []totem.NodeID
	for _, path := range p.paths.all {
		if path.answered>>rounds != 0 && path.missed|path.queued == 0 && d.terms.of(path.id) != nil {
			prompt = append(prompt, path.id)
		}
	}
	if !d.quorateWith(prompt) || d.allReply(prompt) {
		return false
	}
	p.probeUntil = now.Add(window * d.cfg.interval())
	return true
}
