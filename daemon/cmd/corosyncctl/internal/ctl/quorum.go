package ctl

import (
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

const (
	twoNodeKey     = "quorum.two_node"
	waitForAllKey  = "quorum.wait_for_all"
	expectedKey    = "quorum.expected_votes"
	deviceVotesKey = "quorum.device.votes"
	tieBreakerKey  = "quorum.auto_tie_breaker"
	tieNodesKey    = "quorum.auto_tie_breaker_node"
)

// tally sums up a nodelist.
type tally struct{ nodes, voters, votes int }

func count(text []byte) (t tally) {
	for _, n := range nodesOf(text) {
		t.nodes++
		t.voters += min(int(n.Votes), 1)
		t.votes += int(n.Votes)
	}
	return t
}

func hasDevice(text []byte) bool { return assess.HasDevice(text) }

// needsOneVoteEach reports whether corosync-qdevice would exit on seeing a node without a vote.
func needsOneVoteEach(text []byte) bool {
	return assess.IsFFSplit(func(key string) string { return value(text, key) })
}

// adjustQuorum makes the quorum options follow the changes to the nodelist since old, and returns the result.
func (d *draft) adjustQuorum(old []byte) ([]byte, error) {
	if value(old, "quorum.provider") != config.Votequorum {
		return d.text, d.err
	}
	before, after := count(old), count(d.text)
	added := after.votes - before.votes
	if hasDevice(old) {
		added += d.adjustDevice(before, after)
	}
	if expected := number(old, expectedKey); expected > 0 && added != 0 {
		d.set(expectedKey, max(expected+added, 1))
		if hasDevice(old) && after.votes < 2 { // votequorum refuses an explicit value here
			d.unset(expectedKey)
		}
	}
	// votequorum does not expect explicit device votes until it has seen them, so the quorum could be too low.
	switch all, expected := after.votes+number(d.text, deviceVotesKey), number(d.text, expectedKey); {
	case !hasDevice(old) || after.votes < 2:
	case all/2 > after.votes/2 && expected == 0:
		d.set(expectedKey, all)
	case all/2 == after.votes/2 && all > after.votes && expected == all && added != 0: // other tools would leave it when they remove the device
		d.unset(expectedKey)
	}
	switch {
	case after.voters == before.voters:
	case after.voters == 2 && after.votes == 2 && !witnessOf(old).exists() && number(old, tieBreakerKey) == 0:
		d.set(twoNodeKey, 1)
	default:
		d.unset(twoNodeKey)
	}
	return d.text, d.err
}

// keepFencing turns two_node on only where a fence device decides between the two nodes.
func keepFencing(change edit) edit {
	return func(state *api.State) ([]byte, error) {
		text, err := change(state)
		if err != nil || state.Fences || number(state.Text, twoNodeKey) != 0 {
			return text, err
		}
		return editor.Unset(text, twoNodeKey)
	}
}

// adjustDevice keeps a device at one vote less than the nodes if it was so, and returns the votes added. That number is
// votequorum's default, but must be explicit while a node has no vote. The algorithm ffsplit always needs one vote.
func (d *draft) adjustDevice(before, after tally) int {
	votes := before.votes - 1
	if value(d.text, deviceVotesKey) != "" {
		votes = number(d.text, deviceVotesKey)
	}
	if votes != before.votes-1 || votes == 1 && value(d.text, "quorum.device.net.algorithm") != "lms" {
		d.set(deviceVotesKey, votes)
		return 0
	}
	if after.nodes == after.voters && after.nodes == after.votes && number(d.text, expectedKey) == 0 {
		d.unset(deviceVotesKey)
	} else {
		d.set(deviceVotesKey, max(after.votes-1, 0))
	}
	return after.votes - before.votes
}

// dropTieBreaker deletes a node from the list of tie breakers. Without a list, the lowest ID decides.
func (d *draft) dropTieBreaker(id uint32) {
	list := strings.Fields(value(d.text, tieNodesKey))
	switch rest := slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == fmt.Sprint(id) }); len(rest) {
	case len(list):
	case 0:
		d.unset(tieNodesKey)
	default:
		d.set(tieNodesKey, strings.Join(rest, " "))
	}
}

// adviseOnQuorum explains the quorum options at a new size.
func (s *session) adviseOnQuorum(text []byte) {
	switch {
	case number(text, twoNodeKey) != 0:
		s.note("two_node is on: either node stays quorate without the other, so both need a tested fence device. "+
			"Locks and replicated services also need the fencing service, or they wait for an administrator after a failure. "+
			"A witness avoids both; see %s.", twoNodesPage)
	case count(text).voters == 2 && count(text).votes == 2 && !witnessOf(text).exists() && number(text, tieBreakerKey) == 0 && value(text, "quorum.provider") != "":
		s.note("Quorum needs both nodes. To survive the failure of one, add a witness with 'corosyncctl invite --witness'. "+
			"For the other choices, see %s.", twoNodesPage)
	case number(text, tieBreakerKey) != 0 && count(text).votes%2 == 1 && number(text, waitForAllKey) == 0:
		// The key stays, because running daemons could not turn it on again.
		s.note("auto_tie_breaker is suspended until the number of votes is even again.")
	}
}
