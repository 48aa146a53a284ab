package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const absencePattern = "stats.incidents.node*"

// readAbsences takes from any member why a node is missing. The local node may have started after it left.
func (c *Cluster) readAbsences() {
	for _, n := range c.Nodes {
		for _, witness := range c.Nodes {
			prefix := "stats.incidents.node" + decimal(n.ID) + "."
			cause, left := witness.keys[prefix+"cause"], time.Unix(int64(number(witness.keys[prefix+"left"])), 0)
			if !n.Member && cause != "" && (n.LeftAt == nil || left.Sub(*n.LeftAt) > time.Minute || n.LeftCause == ipcmsg.CauseUnknown) {
				n.LeftCause, n.LeftAt = cause, &left
			}
		}
	}
}

// stopped reports whether an administrator has taken the node out.
func (n *Node) stopped() bool { return n.LeftAt != nil && ipcmsg.Planned(n.LeftCause) }

// absenceAdvice is what to do about a missing node, by the cause of its departure.
var absenceAdvice = map[string]string{
	ipcmsg.CauseCleanStop:    "Start corosync there when the maintenance is over, or remove the node from the nodelist.",
	ipcmsg.CauseDaemonExit:   "Start corosync there when the maintenance is over, or remove the node from the nodelist.",
	ipcmsg.CauseAdminRemoval: "Start corosync there again, or remove the node from the nodelist.",
	ipcmsg.CauseDaemonCrash:  "Start corosync there again. Its log and corosync-blackbox show why it died.",
	ipcmsg.CauseConfigMismatch: "Run corosyncctl invite on a member and the printed corosyncctl join on the excluded node, " +
		"or copy the current corosync.conf and authkey to it and restart corosync there.",
	ipcmsg.CausePartialPartition: "Restore the paths that corosyncctl incidents names.",
	ipcmsg.CausePacketLoss:       "Check the error counters of its interfaces (ip -s link) and of the switch.",
	ipcmsg.CauseUnreliable:       "Check its cables, switch ports and load. It rejoins by itself once it responds reliably.",
	ipcmsg.CauseRelayLost:        "Start the node that relayed to it, and repair the direct path.",
	ipcmsg.CauseHighLatency:      "Look for a saturated link, and give cluster traffic priority or its own network.",
	ipcmsg.CauseMTUBlackHole:     "Configure the same MTU on all interfaces and switches of the path.",
}

// localExplanations are findings of a node that explain why it reaches nobody.
var localExplanations = []string{"loopback-address", "address-missing", "interface-down", "config-mismatch", "quarantined"}

// isolated reports whether the other nodes have quarantined the local one.
func (c *Cluster) isolated() bool {
	here := c.Node(c.Here)
	return here != nil && !c.Quorate && c.members() == 1 && here.keys[findingsPrefix+"quarantined"] != ""
}

// quorumAdvice is what to do about a lack of quorum.
func (c *Cluster) quorumAdvice() string {
	if advice := c.adviceWithoutOverride(); advice != "" {
		return advice
	}
	var cause string
	var overrides []string
	if c.key(keyWaitForAll) == "1" {
		cause = "wait_for_all withholds quorum until all votes are present, also those of a quorum device. "
		if c.Device != nil && c.Device.Witness && c.key("quorum.wait_for_all") != "1" {
			cause = "After a start, the witness's vote counts only once a majority of the nodes has been present. "
		}
		overrides = append(overrides, "run corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")
	}
	if here := c.Node(c.Here); here != nil && c.Device != nil && !c.Device.Witness && c.Device.Votes > 0 && c.Votes < c.Needed {
		// The expected votes cannot fall below those of the members and the device.
		overrides = append(overrides, fmt.Sprintf("give this node the missing votes with corosync-quorumtool -v %d "+
			"(once they are back, run corosync-cfgtool -R, which can interrupt quorum, and start corosync-qdevice again)", here.Votes+c.Needed-c.Votes))
	} else if c.Votes < c.Needed || cause == "" {
		overrides = append(overrides, "lower the expected votes with corosync-quorumtool -e")
	}
	return cause + c.shortfall() + "Restore the missing nodes, unless this node was removed from their cluster. Only if you have confirmed " +
		"that they are powered off and stay off, " + strings.Join(overrides, ", and ") + ". If they are merely unreachable, that causes split brain."
}

// checkAbsences reports the missing nodes, grouped by cause.
func (c *Cluster) checkAbsences(add adder) {
	var causes []string
	nodes := map[string][]uint32{}
	for _, n := range c.Nodes {
		if n.Member {
			continue
		}
		cause := n.LeftCause
		if absenceAdvice[cause] == "" || c.isolated() {
			cause = ""
		}
		if nodes[cause] == nil {
			causes = append(causes, cause)
		}
		nodes[cause] = append(nodes[cause], n.ID)
	}
	here, advice := c.Node(c.Here), ""
	if here == nil {
		return
	}
	if i := slices.IndexFunc(localExplanations, func(id string) bool { return here.keys[findingsPrefix+id] != "" }); i >= 0 &&
		(c.members() == 1 || localExplanations[i] == "config-mismatch") {
		advice = "Resolve " + localExplanations[i] + " first."
	}
	for _, cause := range causes {
		const why = "The cluster tolerates fewer further failures."
		what := "missing from the membership: " + c.names(nodes[cause])
		switch {
		case cause != "":
			add("node-missing", nodes[cause], fmt.Sprintf("%s (%s)", what, strings.ReplaceAll(cause, "-", " ")), why, absenceAdvice[cause])
		case len(nodes[cause]) == len(c.Nodes)-1 && here.deaf():
			add("cut-off", []uint32{here.ID}, here.called()+" cannot reach any other node", "Either its network has failed or all other nodes are down.",
				cmp.Or(advice, "Check that corosync runs on the other nodes, then the routes and firewalls between them."))
		default:
			add("node-missing", nodes[cause], what, why,
				cmp.Or(advice, "Check that the host is up, and run corosyncctl status there. corosyncctl incidents shows the evidence."))
		}
	}
}

// checkFlapping counts recent membership changes that nobody planned.
func (c *Cluster) checkFlapping(add adder) {
	recent := 0
	for i := range c.Incidents {
		if x := &c.Incidents[i]; x.Failure() && c.Time.Sub(x.Time) < restlessTime {
			recent++
		}
	}
	for _, x := range c.Changes {
		if len(c.Incidents) == 0 && len(x.Left) > 0 && c.Time.Sub(x.Time) < restlessTime { // a daemon of release 06049e7
			recent++
		}
	}
	if recent >= restlessRings {
		add("restless", nil, fmt.Sprintf("membership is flapping: %d unplanned changes in 10 minutes", recent),
			"Each membership change pauses message delivery and may cause a failover.",
			"Remove the cause that corosyncctl incidents names. The finding clears 10 minutes later.")
	}
}
