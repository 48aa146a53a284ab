package lint

import (
	"math"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
)

// number is a numeric key. Its line is 0 if it is missing or invalid.
type number struct {
	value uint64
	line  int
}

func (n number) on() bool { return n.value != 0 }

func numberAt(body []config.Statement, path string) number {
	s := config.Last(body, path)
	value, err := strconv.ParseUint(strings.TrimPrefix(s.Value, "+"), 10, 32)
	if err != nil {
		return number{}
	}
	return number{value, s.Line}
}

func (l *linter) option(word string) number { return numberAt(l.top, "quorum."+word) }

// countVotes returns the number of nodes that have votes, and the sum of those.
func countVotes(nodes []config.Statement) (voters int, total uint64) {
	for _, node := range nodes {
		if votes := numberAt(node.Body, "quorum_votes"); votes.line == 0 || votes.on() {
			voters, total = voters+1, total+max(votes.value, 1)
		}
	}
	return voters, total
}

// splitBrain reports the settings with which two partitions can be quorate at once. Plain two_node is exempt, because two
// nodes have no other way to survive the failure of either.
func (l *linter) splitBrain() {
	nodes, provider := config.Find(l.top, "nodelist.node"), config.Last(l.top, "quorum.provider").Value
	voters, total := countVotes(nodes)
	switch section := config.Last(l.top, "quorum"); {
	case provider == "" && len(section.Body) > 0:
		l.report(section.Line, `without a provider this section is ignored, and every partition is quorate; add "provider: %s"`, config.Votequorum)
	case provider == "" && len(nodes) > 1:
		l.permits(config.Last(l.top, "nodelist").Line, "a cluster without quorum.provider", "every partition is quorate",
			"set it to "+config.Votequorum)
	case provider != config.Votequorum || voters < 2:
	case total > math.MaxUint32:
		l.permits(nodes[0].Line, "the sum of quorum_votes", "it overflows 32 bits", "use small numbers")
	default:
		l.expectedVotes(total)
		l.twoNode(voters)
		l.shrinkingQuorum(voters)
		l.tieBreakers(total)
	}
}

func (l *linter) permits(line int, setting, how, fix string) {
	l.report(line, "%s permits split brain: %s; %s", setting, how, fix)
}

func majority(votes uint64) uint64 { return votes/2 + 1 }

// deviceVotes returns the votes of the quorum device, given those of the nodes.
func (l *linter) deviceVotes(total uint64) number {
	if config.Last(l.top, "quorum.device.model").Value == "" {
		return number{}
	}
	if votes := l.option("device.votes"); votes.line != 0 {
		return votes
	}
	return number{value: total - 1}
}

// expectedVotes considers two partitions that start apart. Each raises its expected votes only to the votes of its own
// nodes and the device.
func (l *linter) expectedVotes(total uint64) {
	const how = "two partitions that start apart can both have quorum"
	configured, device := l.option("expected_votes"), l.deviceVotes(total)
	expected, all := configured.value, total+device.value
	if !configured.on() {
		expected = total
	}
	// first is the least that is quorate without the device. The rest, with the device, needs second.
	first, second := max(majority(expected), device.value+1), majority(expected)
	if l.option("auto_tie_breaker").on() {
		second--
	}
	switch fix := "set expected_votes to " + strconv.FormatUint(all, 10); {
	case expected >= all || first >= total || first+second > all:
	case !configured.on():
		l.permits(device.line, "quorum.device.votes without expected_votes", how, fix)
	case device.on():
		l.permits(configured.line, "expected_votes below the votes of the nodes and the device", how, fix)
	default:
		l.permits(configured.line, "expected_votes below the votes of the nodes", how, "remove it")
	}
}

func (l *linter) twoNode(voters int) {
	switch twoNode, wait := l.option("two_node"), l.option("wait_for_all"); {
	case !twoNode.on() || l.option("auto_tie_breaker").on(): // the tie breaker disables it
	case voters > 2:
		l.permits(twoNode.line, "two_node with more than two voting nodes", "a single node is quorate", "remove it")
	case wait.line != 0 && !wait.on():
		l.permits(wait.line, "two_node with wait_for_all turned off", "a node that starts alone is quorate, also after it was fenced",
			"remove wait_for_all")
	}
}

// shrinkingQuorum reports the options that lower the expected votes at run time.
func (l *linter) shrinkingQuorum(voters int) {
	switch last := l.option("last_man_standing"); {
	case !last.on() || voters == 2 && !l.option("auto_tie_breaker").on(): // no partition of two nodes is a majority
	case l.option("wait_for_all").on():
		l.permits(last.line, "last_man_standing", "the shrunken cluster can split while a node returns",
			"use it only with fencing by a power switch or disk, or replace it with a quorum device")
	default:
		l.permits(last.line, "last_man_standing without wait_for_all", "failed nodes that restart can form a second quorum",
			"set wait_for_all to 1 and use fencing by a power switch or disk, or replace it with a quorum device")
	}
	if downscale := l.option("allow_downscale"); downscale.on() {
		l.permits(downscale.line, "allow_downscale", "nodes that have left can form a second quorum",
			"remove it, and delete such nodes from the nodelist instead")
	}
}

// tieBreakers reports the arbitration that can favour a second partition.
func (l *linter) tieBreakers(total uint64) {
	list := config.Last(l.top, "quorum.auto_tie_breaker_node")
	if l.option("auto_tie_breaker").on() && len(strings.Fields(list.Value)) > 1 && !hasComment(list.Value) && !l.option("wait_for_all").on() {
		l.permits(list.Line, "auto_tie_breaker_node with several nodes", "halves that start apart can each have one of them",
			"set wait_for_all to 1, or name one node")
	}
	if config.Last(l.top, "quorum.device.model").Value == "" {
		return
	}
	if wait := l.option("wait_for_all"); wait.line != 0 && !wait.on() && config.Last(l.top, "quorum.device.witness").Value != "" {
		l.permits(wait.line, "a witness with wait_for_all turned off", "it can vote for a node that starts from an old snapshot", "remove wait_for_all")
	}
	if s := config.Last(l.top, "quorum.device.net.algorithm"); s.Value == "test" {
		l.permits(s.Line, "the algorithm test", "the device votes for every partition", "use ffsplit or lms")
	}
	if wins := l.option("device.master_wins"); wins.on() && majority(total+l.deviceVotes(total).value) < total {
		l.permits(wins.line, "master_wins", "a device that applies it makes a minority quorate beside the majority", "remove it")
	}
}

// consensus reports a timeout that ends before all nodes have noticed the loss of the token. Two nodes wait for no third.
func (l *linter) consensus(cfg *config.Config) {
	if s := numberAt(l.top, "totem.consensus"); s.on() && len(cfg.Nodes) > 2 && s.value < uint64(cfg.Totem.TokenMs) {
		l.permits(s.line, "consensus below the token timeout, which includes token_coefficient,",
			"a node can be evicted before it notices the failure, while it still reports quorum", "remove consensus")
	}
}
