package sim

import "slices"

// brokenByC are the properties that a node with the C daemon's rules can break, for its own clients and for the messages and
// processes that it originates:
//
//   - What is still in the transitional queue when a synchronization ends waits there until the next change: its sender does
//     not get it, a process that has joined is not seen, a reload waits (self-delivery, liveness, ghost, final-view, reload).
//   - A late frame of that queue destroys the beginning of a longer message, and a node from another ring drops the rest of a
//     message that the change has cut (fifo, same-set, and with lost leaves and joins ghost, same-view, view-arithmetic).
//   - A synchronization that is cut short forgets who had left, and a process that exits during one is announced before its
//     node's joinlist names it (fifo, same-set, ghost, reasons). Clients that join then get the next ring's ID with the
//     members of the last (ring-identity).
//   - A node keeps its quorum until a synchronization takes it away, which may never end (stale-quorum).
var brokenByC = map[string]bool{
	"self-delivery": true, "fifo": true, "same-set": true, "liveness": true, "ghost": true, "same-view": true,
	"final-view": true, "view-arithmetic": true, "ring-identity": true, "reasons": true, "stale-quorum": true, "reload": true,
}

// causedByC reports whether C's rules explain a violation. nodes are those that can have caused it; nil is the whole ring.
func (c *Cluster) causedByC(property string, nodes []uint32) bool {
	if nodes == nil {
		// Two C nodes that disbelieve each other exchange ever more JOINs, or keep each other on their failed lists.
		return (property == "storm" || property == "liveness") && len(c.Plan.CRules) >= 2
	}
	// last_man_standing counts members that have not reported their votes, and the others adopt the result.
	breaks := brokenByC[property] || (property == "votes" || property == "wait-for-all") && c.Plan.LastManStandingMs > 0
	// Its own report from before the quorum device has voted takes that vote away for a moment.
	breaks = breaks || property == "steady-quorum" && c.Plan.DeviceVotes > 0
	return breaks && slices.ContainsFunc(nodes, func(id uint32) bool { return slices.Contains(c.Plan.CRules, int(id)) })
}

func nodesOf(hosts ...*host) (ids []uint32) {
	for _, h := range hosts {
		ids = append(ids, uint32(h.id))
	}
	return ids
}

func (c *Cluster) outdatedNodes() []uint32 {
	return nodesOf(slices.DeleteFunc(slices.Clone(c.hosts), func(h *host) bool { return !h.outdated() })...)
}

// excusedAny holds if a violation of one of the properties has been excused.
func (c *Cluster) excusedAny(properties ...string) exemption {
	return exemption{slices.ContainsFunc(properties, func(p string) bool { return c.excused[p] > 0 }), "C's rules explain a violation"}
}
