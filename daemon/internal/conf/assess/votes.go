package assess

import (
	"cmp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

func (a *assessor) votes(keys *icmap.Map) {
	if a.Before, a.After = a.daemon.Votes(nil), a.daemon.Votes(keys); a.Before == nil {
		return
	}
	before, after := a.tolerance(a.running, a.Before), a.tolerance(a.Next, a.After)
	switch {
	case !a.Before.Quorate: // a risk of every transaction
	case !a.After.Quorate:
		a.risk(api.RiskQuorum, "the cluster would lose quorum: %d expected votes need a quorum of %d, and the members have %d",
			a.After.Expected, a.After.Quorum, a.After.Present)
	case after < before:
		a.risk(api.RiskVotes, "with these votes, the number of members that may fail without loss of quorum falls from %d to %d", before, after)
	}
	if a.Before.Quorate && a.gainsMajority() {
		a.risk(api.RiskOverlap, "%s may have quorum too, and run the services that these votes would let continue here; "+
			"make sure that the absent nodes are powered off", a.absent(a.running))
	}
	a.witness()
	if breaksDevice(a.Next, keys) && !breaksDevice(a.running, a.daemon.Keys()) {
		a.risk(api.RiskQuorum, "corosync-qdevice would exit, because its algorithm ffsplit needs quorum.device.votes: 1, and one vote for each node")
	}
	if surplus := expectedSurplus(a.Next, keys); surplus != 0 && surplus != expectedSurplus(a.running, a.daemon.Keys()) {
		expected, _ := keys.GetUint32("quorum.expected_votes")
		a.risk(api.RiskVotes, "quorum.expected_votes is %d, but the votes in the file add up to %d", expected, int64(expected)-surplus)
	}
}

// gainsMajority reports new votes for members that have quorum only by two_node, last_man_standing or an override. Their services
// wait for that reason, and would take the new votes for proof.
func (a *assessor) gainsMajority() bool {
	for key := range a.daemon.Keys().All("service.") {
		if strings.HasSuffix(key, ".program") {
			expected := ballotOf(a.base.text).expected()
			return 2*int64(max(a.Before.Present, a.Before.Quorum)) <= expected && !SameVotes(a.base.text, a.file.text)
		}
	}
	return false
}

// IsFFSplit reports whether a configuration has corosync-qdevice with its default algorithm.
func IsFFSplit(value func(key string) string) bool {
	return value("quorum.device.model") == "net" && cmp.Or(value("quorum.device.net.algorithm"), "ffsplit") == "ffsplit"
}

func breaksDevice(c *config.Config, keys *icmap.Map) bool {
	votes, _ := keys.GetUint32("quorum.device.votes")
	return IsFFSplit(func(key string) string { s, _ := keys.GetString(key); return s }) &&
		(votes != 1 || slices.ContainsFunc(c.Nodes, func(n config.Node) bool { return n.Votes != 1 }))
}

// tolerance returns how many members can fail, whichever they are, before quorum is lost.
func (a *assessor) tolerance(c *config.Config, v *api.Votes) (failures int) {
	var votes []uint32
	for i := range c.Nodes {
		if a.isMember(c.Nodes[i].NodeID) {
			votes = append(votes, c.Nodes[i].Votes)
		}
	}
	slices.Sort(votes)
	spare := int64(v.Present) - int64(v.Quorum)
	for _, n := range slices.Backward(votes) {
		if spare -= int64(n); spare < 0 {
			break
		}
		failures++
	}
	return failures
}

// expectedSurplus returns by how much an explicit expected_votes exceeds the configured votes.
func expectedSurplus(c *config.Config, keys *icmap.Map) int64 {
	expected, _ := keys.GetUint32("quorum.expected_votes")
	if expected == 0 {
		return 0
	}
	device, _ := keys.GetUint32("quorum.device.votes")
	surplus := int64(expected) - int64(device)
	for i := range c.Nodes {
		surplus -= int64(c.Nodes[i].Votes)
	}
	return surplus
}
