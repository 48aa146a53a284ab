package status

import (
	"slices"
	"strings"
)

// failureSet is what fails or stops at one moment.
type failureSet struct {
	nodes  []uint32
	device bool // the host of the quorum device
}

// forecast is votequorum's decision on the members that a failure leaves.
type forecast struct {
	// quorate is true if all of them keep quorum. Each counts the votes of the device only if it gets them itself.
	quorate bool
	// votes is the lowest count among them.
	votes, needed uint32
	// noDevice explains why that count lacks the votes of the device, if there is one.
	noDevice string
}

// predict applies the rules of daemon/engine/votequorum to a quorate partition.
//
// last_man_standing and allow_downscale lower the quorum only afterwards, and wait_for_all delays only its return.
// Their past effects are part of c.Needed.
func (c *Cluster) predict(stay []*Node, deviceLost bool) forecast {
	f := forecast{quorate: len(stay) > 0, needed: c.Needed}
	if c.twoNode && len(stay) <= 2 {
		f.needed = 1
	}
	for _, n := range stay {
		f.votes += n.Votes
	}
	enough := f.votes >= f.needed || f.votes == c.Expected/2 && c.winsTie(stay)
	if c.Device == nil || c.Device.Standby {
		f.quorate = f.quorate && enough
		return f
	}
	f.noDevice = c.deviceRefusal(stay, deviceLost)
	voting := func(n *Node) bool { return f.noDevice == "" && n.Device == deviceVoting }
	master := slices.ContainsFunc(stay, func(n *Node) bool { return n.masterWins && voting(n) })
	all := true
	for _, n := range stay {
		all = all && voting(n)
		f.quorate = f.quorate && (enough || voting(n) && f.votes+c.Device.Votes >= f.needed || master && n.masterWins)
	}
	if all {
		f.votes += c.Device.Votes
	} else if f.noDevice == "" {
		f.noDevice = "is not voting"
	}
	return f
}

// deviceRefusal returns why the device would withdraw its votes from these members, or "".
//
// Only ffsplit counts nodes. The other algorithms of corosync-qnetd vote for the only partition, however small it is.
func (c *Cluster) deviceRefusal(stay []*Node, deviceLost bool) string {
	algorithm := c.Device.Algorithm
	// Under these conditions corosync-qdevice repeats its last vote, until the membership changes.
	repeats := algorithm == "lms" && c.key("quorum.wait_for_all") == "1" && len(stay) == c.members()
	switch {
	case deviceLost && !repeats:
		return "would stop too"
	case algorithm == "ffsplit" && 2*len(stay) < len(c.Nodes):
		return "does not vote for fewer than half of the nodes"
	}
	return ""
}

// winsTie applies auto_tie_breaker. With a list, the first node that is a member now decides.
func (c *Cluster) winsTie(stay []*Node) bool {
	if c.members()-len(stay) >= int(c.Needed) { // votequorum fears that the others have quorum
		return false
	}
	var ids []string
	switch c.key("runtime.votequorum.atb_type") {
	case "1":
		ids = []string{c.key("runtime.votequorum.lowest_node_id")}
	case "2":
		ids = []string{c.key("runtime.votequorum.highest_node_id")}
	case "3":
		list := c.key("quorum.auto_tie_breaker_node")
		ignored := strings.TrimLeft(list, "0123456789 \t") // votequorum reads "2 4,6" as "2 4"
		ids = strings.Fields(strings.TrimSuffix(list, ignored))
	}
	for _, id := range ids {
		if n := c.Node(uint32(number(id))); n != nil && n.Member {
			return slices.Contains(stay, n)
		}
	}
	return false
}

// survives reports whether the members that a failure leaves would all keep quorum.
func (c *Cluster) survives(o failureSet) bool { return c.predict(c.staying(o.nodes), o.device).quorate }
