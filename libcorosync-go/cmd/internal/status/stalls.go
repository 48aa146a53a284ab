package status

import (
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// repeatedStalls within ten minutes are a finding.
const repeatedStalls = 3

// recentStalls returns the highest count that a member has for a node, since some may have started later.
func (c *Cluster) recentStalls(id uint32) (count uint64, cause string) {
	prefix := "stats.incidents.node" + decimal(id) + "."
	for _, witness := range c.Nodes {
		if n := number(witness.keys[prefix+"recent_stalls"]); n > count {
			count, cause = n, witness.keys[prefix+"stall_cause"]
		}
	}
	return count, cause
}

// checkStalls names the nodes whose pauses or outages are too short for an eviction.
func (c *Cluster) checkStalls(add adder) {
	const (
		why    = "Each stall delays all clients. Stalls below totem.token evict nobody, but longer ones can get a node fenced."
		clears = " The finding clears 10 minutes later."
	)
	for _, n := range c.Nodes {
		count, cause := c.recentStalls(n.ID)
		if count < repeatedStalls {
			continue
		}
		how, advice := "it was unreachable", "Check its links and switch ports, and whether a hypervisor suspends it."
		switch cause {
		case ipcmsg.CausePause:
			how, advice = "its daemon was paused", "Look for VM snapshots, backups, swapping or CPU starvation on that host."
		case ipcmsg.CauseInterfaceDown:
			how, advice = "its interface was down", "Check its interface, cable and switch port."
		}
		add("repeated-stalls", []uint32{n.ID}, fmt.Sprintf("%s stalled the ring %d times in 10 minutes: %s", n.called(), count, how), why, advice+clears)
	}
	if count, _ := c.recentStalls(0); count >= repeatedStalls {
		add("repeated-stalls", nil, fmt.Sprintf("outages between the nodes stalled the ring %d times in 10 minutes", count), why,
			"The evidence singles out no node. Check the switches and both ends of the links, and add an independent link."+clears)
	}
}
