package status

import (
	"fmt"
	"slices"
	"strings"
)

// The keys in which votequorum publishes why it withholds quorum.
const (
	keyWaitForAll = "runtime.votequorum.wait_for_all_status"
	keyVoteWait   = "runtime.votequorum.qdevice_vote_wait"
	keyVetoed     = "runtime.votequorum.vetoed"
)

// customProvider returns the name of a quorum provider other than votequorum, or "".
func (c *Cluster) customProvider() string {
	if name := c.key("quorum.provider"); name != "corosync_votequorum" {
		return name
	}
	return ""
}

// listedVotes returns the votes of all nodes in the nodelist.
func (c *Cluster) listedVotes() (sum uint32) {
	for i := 0; c.key(fmt.Sprintf("nodelist.node.%d.nodeid", i)) != ""; i++ {
		if votes := c.key(fmt.Sprintf("nodelist.node.%d.quorum_votes", i)); votes != "" {
			sum += uint32(number(votes))
		} else {
			sum++
		}
	}
	return sum
}

func (c *Cluster) deviceVotes() uint32 {
	if c.Device == nil {
		return 0
	}
	return c.Device.Votes
}

func (c *Cluster) hasTieBreaker() bool { return number(c.key("runtime.votequorum.atb_type")) != 0 }

// voteWaits reports whether the node has a new vote of the quorum device, and does not count it yet.
func (n *Node) voteWaits() bool { return n.Device == deviceNotVoting && n.keys[keyVoteWait] != "" }

// quorumIsDue reports whether only the wait for the device's vote withholds quorum.
func (c *Cluster) quorumIsDue() bool {
	here, total := c.Node(c.Here), c.Votes+c.deviceVotes()
	if c.key(keyWaitForAll) == "1" && (total < c.Expected || c.Device != nil && c.Device.Witness && 2*c.Votes <= c.listedVotes()) {
		return false
	}
	return here != nil && here.voteWaits() && total >= c.Needed
}

func (c *Cluster) noQuorumText() string {
	if name := c.customProvider(); name != "" {
		return "this partition has no quorum, by decision of the provider " + name
	}
	return fmt.Sprintf("this partition has no quorum: %d of %d votes, %d needed", c.Votes, c.Expected, c.Needed)
}

// adviceWithoutOverride covers the causes for which an override is useless or unsafe. It returns "" for the others.
func (c *Cluster) adviceWithoutOverride() string {
	switch {
	case c.isolated():
		return "Resolve quarantined first. Do not lower the expected votes: the other nodes have quorum."
	case c.customProvider() != "":
		return "See the log of that provider. The options and overrides of votequorum do not apply."
	case c.key(findingsPrefix+"config-outdated") != "":
		return "Resolve config-outdated first. Until then this node refuses quorum, whatever its votes."
	case c.key(keyVetoed) != "":
		return "The members refuse quorum, because their configurations differ in the votes, or are outdated. " +
			"Restore the missing nodes, and compare corosyncctl config history on the members."
	case c.quorumIsDue():
		return fmt.Sprintf("Wait: the new vote of %s counts within %d s, because the other nodes may still have it. Quorum then returns by itself.",
			c.Device.called(), (number(c.key(keyVoteWait))+999)/1000)
	case c.Needed > 0 && c.Votes >= c.Needed && c.key(keyWaitForAll) != "1":
		return "The votes suffice, and count when the membership change is complete. If this persists, see corosyncctl incidents."
	}
	return ""
}

// shortfall names the rules that keep the votes of the members from being enough.
func (c *Cluster) shortfall() (text string) {
	if c.Votes >= c.Needed {
		return ""
	}
	switch here := c.Node(c.Here); {
	case here != nil && here.Device != "" && here.Device != deviceVoting && !here.voteWaits() && c.Votes+c.deviceVotes() >= c.Needed:
		text = "The votes of " + c.Device.called() + " would suffice, but it is " + here.Device + " here, and may vote for the other nodes. "
	case c.hasTieBreaker() && c.Votes == c.Expected/2:
		text = "auto_tie_breaker has not chosen this half, so the other one may have quorum. "
	case 2*c.Votes == c.Expected:
		text = "Exactly half of the votes is no majority. "
	}
	switch listed := c.listedVotes() + c.deviceVotes(); {
	case listed == c.deviceVotes() || c.Expected <= listed:
	case c.key("quorum.expected_votes_tracking") == "1":
		text += fmt.Sprintf("expected_votes_tracking remembers more votes than the %d configured. ", listed)
	default:
		text += fmt.Sprintf("A member expects more votes than the %d of the nodelist and the device, from expected_votes or an earlier configuration. ", listed)
	}
	if c.Needed > c.Expected/2+1 {
		text += "The votes needed stem from an earlier membership, and do not fall when nodes leave. "
	}
	if c.key("quorum.last_man_standing") == "1" {
		text += "last_man_standing lowers the votes needed only while a partition has quorum. "
	}
	if c.key("quorum.allow_downscale") == "1" {
		text += "allow_downscale discounts only nodes that stop cleanly, and never goes below the configured expected votes. "
	}
	return text
}

// quorumRule names what gives quorum to members that have no majority of the nodelist's votes, or returns "".
func (c *Cluster) quorumRule() string {
	if name := c.customProvider(); name != "" {
		return "the provider " + name
	}
	var own uint32
	for _, n := range c.Nodes {
		if n.Member {
			own += n.Votes
		}
	}
	listed := c.listedVotes()
	switch {
	case c.Needed == 0 || listed == 0 || 2*own > listed && own >= c.Needed:
		return ""
	case c.Votes < c.Needed && slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.masterWins && n.Device == deviceVoting }):
		return "master_wins of the quorum device"
	case c.Votes < c.Needed && c.hasTieBreaker():
		return "auto_tie_breaker"
	case c.Votes < c.Needed:
		return "" // the votes were read during a membership change
	case own < c.Needed && c.Device != nil:
		return "the vote of " + c.Device.called()
	case c.twoNode:
		return "two_node"
	}
	var options []string
	for _, option := range []string{"last_man_standing", "allow_downscale"} {
		if c.key("quorum."+option) == "1" {
			options = append(options, option)
		}
	}
	return fmt.Sprintf("expected votes that %s lowered to %d", strings.Join(append(options, "an administrator"), " or "), c.Expected)
}

// checkQuorum explains a lack of quorum, and a quorum that is no plain majority.
func (c *Cluster) checkQuorum(add adder) {
	if !c.Quorate {
		add("no-quorum", nil, c.noQuorumText(), "Resources that require quorum cannot run in this partition.", c.quorumAdvice())
	} else if rule := c.quorumRule(); rule != "" && c.members() < len(c.Nodes) {
		add("quorum-by-rule", nil, "this partition has quorum through "+rule,
			"It does not rest on a majority of the nodes' votes alone.", "Restore the missing nodes.")
	}
}
