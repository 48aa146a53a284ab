package incident

import (
	"cmp"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// verdict is a cause, with the facts that decide it.
type verdict struct {
	cause string
	facts []fact
	// cleared are nodes with a working path. Of the two ends of a bad one, the other is at fault.
	cleared []uint32
}

// rule names a cause if there is a fact of a kind.
type rule struct {
	kind  factKind
	cause string
}

// Rules are in order of precedence. What peers saw at the time outranks what a node finds after its restart, because a
// node that has failed for any reason is often fenced.
var (
	endRules = []rule{
		{factKilled, ipcmsg.CauseAdminRemoval}, {factStaleConfig, ipcmsg.CauseConfigMismatch}, {factStopped, ipcmsg.CauseCleanStop},
		{factCrashed, ipcmsg.CauseDaemonCrash}, {factFatal, ipcmsg.CauseDaemonCrash}, {factRemoved, ipcmsg.CauseAdminRemoval},
		{factDied, ipcmsg.CauseDaemonCrash}, {factLeft, ipcmsg.CauseDaemonExit}, {factRebooted, ipcmsg.CauseHostReboot},
	}
	hostRules = []rule{{factPaused, ipcmsg.CausePause}, {factInterface, ipcmsg.CauseInterfaceDown}}
	pathRules = []rule{
		{factRejected, ipcmsg.CauseConfigMismatch}, {factBlackHole, ipcmsg.CauseMTUBlackHole}, {factLoss, ipcmsg.CausePacketLoss},
		{factSlow, ipcmsg.CauseHighLatency},
	}
)

// diagnosis derives causes from the facts of a record. It is a pure function of them.
type diagnosis struct {
	*record
	self uint32
	all  []fact
	// byNetwork caches the result of network, which is the same for most of the nodes that left.
	byNetwork map[bool]verdict
}

func (d *diagnosis) match(kind factKind, relevant func(*fact) bool) (found []fact) {
	for i := range d.all {
		if f := &d.all[i]; f.Kind == kind && relevant(f) {
			found = append(found, *f)
		}
	}
	return found
}

func (d *diagnosis) apply(rules []rule, relevant func(*fact) bool) (verdict, bool) {
	for _, r := range rules {
		if found := d.match(r.kind, relevant); len(found) > 0 {
			return verdict{cause: r.cause, facts: found}, true
		}
	}
	return verdict{}, false
}

// longEnough rejects a pause that cannot account for the outage.
func (d *diagnosis) longEnough(f *fact) bool {
	return f.Kind != factPaused || 5*f.Millis >= 4*d.Basis.Token || len(d.Left) == 0 && 2*f.Millis >= d.Outage
}

// crosses reports whether a path leads from the nodes that left to those that stayed. If none left, every path within the ring counts.
func (d *diagnosis) crosses(f *fact) bool {
	if before := d.Basis.Before; before != nil && (!has(before, f.Node) || !has(before, f.Peer)) {
		return false
	}
	return len(d.Left) == 0 || (d.departure(f.Node) == nil) != (d.departure(f.Peer) == nil)
}

// whyLeft returns the cause for one departed node.
func (d *diagnosis) whyLeft(node uint32) verdict {
	about := func(id uint32) func(*fact) bool {
		return func(f *fact) bool { return f.Node == id && d.longEnough(f) }
	}
	if v, ok := d.apply(endRules, about(node)); ok {
		return d.beforeReboot(v)
	}
	if v, ok := d.apply(hostRules, about(node)); ok {
		return v
	}
	// If all others left, the fault may be here.
	if len(d.Left) == len(d.Basis.Before)-1 && node != d.self {
		if v, ok := d.apply(append([]rule{{factRemoved, ipcmsg.CauseAdminRemoval}}, hostRules...), about(d.self)); ok {
			return v
		}
	}
	// A node that is cut off loses its relay too, so the relay must have a cause of its own.
	relayFailed := func(f *fact) bool {
		_, failed := d.apply(slices.Concat(endRules, hostRules), about(f.Via))
		failed = failed || !has(d.Basis.Before, f.Via) // it left one ring earlier
		return failed && d.crosses(f) && (f.Node == node || f.Peer == node)
	}
	if found := d.match(factRelayLost, relayFailed); len(found) > 0 {
		return verdict{cause: ipcmsg.CauseRelayLost, facts: found}
	}
	reported := node == d.self || has(d.Basis.Reported, node)
	if _, ok := d.byNetwork[reported]; !ok {
		d.byNetwork[reported] = d.network(reported)
	}
	quarantined := d.match(factQuarantined, func(f *fact) bool { return f.Node == node || f.Node == d.self })
	if len(quarantined) > 0 && d.byNetwork[reported].cause == ipcmsg.CauseUnknown {
		return verdict{cause: ipcmsg.CauseUnreliable, facts: quarantined}
	}
	return d.byNetwork[reported]
}

// beforeReboot corrects a reboot if the host had refused packets before it booted: the daemon died first.
func (d *diagnosis) beforeReboot(v verdict) verdict {
	if v.cause != ipcmsg.CauseHostReboot {
		return v
	}
	boot := v.facts[0]
	if len(d.match(factRefused, func(f *fact) bool { return f.Peer == boot.Node && f.Time.Before(boot.Time) })) > 0 {
		v.cause = ipcmsg.CauseDaemonCrash
	}
	return v
}

// whyInterrupted returns the cause of an outage in which no node left.
func (d *diagnosis) whyInterrupted() verdict {
	if v, ok := d.apply(hostRules, d.longEnough); ok {
		return v
	}
	return d.network(true)
}

// network returns the cause that the paths show. accounted is false if the account of the node that left is missing.
func (d *diagnosis) network(accounted bool) verdict {
	if v, ok := d.apply(pathRules, d.crosses); ok {
		v.cleared = d.notQuarantined()
		return v
	}
	// Heavy loss also makes nodes miss each other, so the remaining causes wait for the probes.
	if d.Pending || len(d.match(factErratic, d.crosses)) > 0 {
		return verdict{cause: ipcmsg.CauseUnknown}
	}
	if found := d.match(factUnheard, d.crosses); len(found) > 0 && d.Kind != ipcmsg.IncidentNearMiss {
		return verdict{cause: ipcmsg.CausePartialPartition, facts: found}
	}
	if found := d.brokenPaths(); len(found) > 0 {
		return verdict{cause: ipcmsg.CausePartialPartition, facts: found}
	}
	if len(d.Left) > 0 && len(d.match(factReachable, d.crosses)) > 0 {
		return verdict{cause: ipcmsg.CauseUnknown}
	}
	reported := func(id uint32) bool { return id == d.self || slices.Contains(d.Basis.Reported, id) }
	silent := d.match(factSilent, func(f *fact) bool { return d.crosses(f) && reported(f.Node) && reported(f.Peer) })
	if len(silent) == 0 || !accounted {
		return verdict{cause: ipcmsg.CauseUnknown}
	}
	// A suspended virtual machine notices no pause, because its clock stops too. If the outage was short at both
	// ends, the node was merely evicted early.
	short := func(id uint32) bool { return len(d.match(factFrozen, func(f *fact) bool { return f.Node == id })) > 0 }
	frozen := d.match(factFrozen, func(f *fact) bool {
		return slices.ContainsFunc(silent, func(s fact) bool {
			return s.Peer == f.Node && s.Millis > f.Millis+d.Basis.Token/2 && !short(s.Node)
		})
	})
	if len(frozen) > 0 && !d.endedEarly() {
		return verdict{cause: ipcmsg.CausePause, facts: frozen}
	}
	// Both ends were running, and neither received from the other.
	mutual := slices.DeleteFunc(slices.Clone(silent), func(f fact) bool {
		return !slices.ContainsFunc(silent, func(o fact) bool { return o.Node == f.Peer && o.Peer == f.Node })
	})
	if len(mutual) > 0 {
		return verdict{cause: ipcmsg.CausePartition, facts: mutual}
	}
	return verdict{cause: ipcmsg.CauseUnknown}
}

// endedEarly reports whether something else explains a short outage: a node has exited, or a relay was lost. The node
// with the short outage may not have received that announcement itself.
func (d *diagnosis) endedEarly() bool {
	early := []factKind{factStopped, factStaleConfig, factCrashed, factFatal, factLeft, factKilled}
	return slices.ContainsFunc(d.all, func(f fact) bool {
		return slices.Contains(early, f.Kind) || f.Kind == factRelayLost && !has(d.Basis.Reported, f.Via) && f.Via != d.self
	})
}

// brokenPaths returns the silent paths to a node that a third one, on the prober's side, kept reaching.
func (d *diagnosis) brokenPaths() []fact {
	working := d.match(factReachable, func(*fact) bool { return true })
	works := func(a, b uint32) bool {
		return slices.ContainsFunc(working, func(f fact) bool { return f.Node == a && f.Peer == b || f.Node == b && f.Peer == a })
	}
	return d.match(factSilent, func(s *fact) bool {
		// The surveys of two nodes start up to half a timeout apart, and a partition may heal in between.
		return d.crosses(s) && s.Millis >= d.Basis.Token && slices.ContainsFunc(d.Basis.Before, func(third uint32) bool {
			sameSide := works(third, s.Node) || len(d.Left) > 0 && (d.departure(third) == nil) == (d.departure(s.Node) == nil)
			return third != s.Node && sameSide && works(third, s.Peer)
		})
	})
}

// subjects returns the nodes at which a verdict's cause lies. For paths that is the end they share, or all ends.
func (v verdict) subjects() []uint32 {
	var nodes []uint32
	count, paths := map[uint32]int{}, 0
	for _, f := range v.facts {
		nodes = append(nodes, cmp.Or(f.Via, f.Node))
		if f.Peer != 0 && f.Via == 0 && f.Kind != factKilled && f.Kind != factRemoved {
			nodes, paths = append(nodes, f.Peer), paths+1
			count[f.Node]++
			count[f.Peer]++
		}
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	if shared := slices.DeleteFunc(slices.Clone(nodes), func(id uint32) bool { return count[id] < paths }); len(shared) > 0 {
		nodes = shared
	}
	if rest := slices.DeleteFunc(slices.Clone(nodes), func(id uint32) bool { return has(v.cleared, id) }); paths > 0 && len(rest) > 0 {
		return rest
	}
	return nodes
}
