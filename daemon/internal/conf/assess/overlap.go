package assess

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

const (
	// device stands for the quorum device among the node IDs. It votes for one partition at a time, as a node does.
	device = 0

	deviceVotesKey = "quorum.device.votes"
	expectedKey    = "quorum.expected_votes"

	maxSteps = 32
	// maxSums bounds the search for disjoint majorities. Beyond it, they are assumed to exist.
	maxSums = 1 << 12
)

// ballot is how a file counts votes, apart from the options that decide ties.
type ballot struct {
	votes map[uint32]int64
	// surplus is by how much an explicit expected_votes exceeds their sum.
	surplus  int64
	explicit bool
}

func ballotOf(text []byte) ballot {
	number := func(key string) (int64, bool) {
		value, _ := editor.Get(text, key)
		n, err := strconv.ParseUint(value, 10, 32)
		return int64(n), err == nil
	}
	b := ballot{votes: map[uint32]int64{}}
	if provider, _ := editor.Get(text, "quorum.provider"); provider != config.Votequorum {
		return b
	}
	nodes, _ := editor.Nodes(text) // the validation reports a syntax error
	for i := range nodes {
		b.votes[nodes[i].ID] = int64(nodes[i].Votes)
	}
	if HasDevice(text) {
		votes, ok := number(deviceVotesKey)
		if !ok {
			votes = int64(len(nodes) - 1)
		}
		b.votes[device] = votes
	}
	if expected, _ := number(expectedKey); expected > 0 {
		b.surplus, b.explicit = expected-b.expected(), true
	}
	return b
}

func (b ballot) expected() int64 {
	sum := b.surplus
	for _, votes := range b.votes {
		sum += votes
	}
	return sum
}

func (b ballot) equal(o ballot) bool {
	for id, votes := range b.votes {
		if o.votes[id] != votes {
			return false
		}
	}
	return b.expected() == o.expected() && b.surplus == o.surplus
}

func (b ballot) with(id uint32, votes int64) ballot {
	b.votes = maps.Clone(b.votes)
	b.votes[id] = votes
	return b
}

// overlaps reports whether each majority of b shares a voter with each majority of next.
func (b ballot) overlaps(next ballot) bool {
	quorum := b.expected()/2 + 1
	cost := map[int64]int64{0: 0} // for each sum of old votes, the fewest new votes that its voters have
	for id, votes := range b.votes {
		for sum, spent := range maps.Clone(cost) {
			sum, spent = min(sum+votes, quorum), spent+next.votes[id]
			if least, known := cost[sum]; !known || spent < least {
				cost[sum] = spent
			}
		}
		if len(cost) > maxSums {
			return false
		}
	}
	spent, reachable := cost[quorum]
	return !reachable || next.expected()-next.surplus-spent <= next.expected()/2
}

// toward returns the furthest ballot on the way to goal that overlaps b. Votes move to the members first and away from them
// last, so the members keep quorum if they have it at both ends.
func (b ballot) toward(goal ballot, isMember func(uint32) bool) ballot {
	rank := func(id uint32) int {
		switch {
		case id == device:
			return 1
		case isMember(id) == (goal.votes[id] > b.votes[id]):
			return 0
		}
		return 2
	}
	next := b
	for _, id := range slices.SortedFunc(maps.Keys(b.votes), func(x, y uint32) int { return cmp.Or(rank(x)-rank(y), cmp.Compare(x, y)) }) {
		from, sign := b.votes[id], int64(cmp.Compare(goal.votes[id], b.votes[id]))
		distance := (goal.votes[id] - from) * sign
		moved := distance
		if distance > 0 && !b.overlaps(next.with(id, goal.votes[id])) {
			moved = int64(sort.Search(int(min(distance, 1<<30)), func(i int) bool { return !b.overlaps(next.with(id, from+sign*int64(i+1))) }))
		}
		if next = next.with(id, from+sign*moved); moved < distance {
			break
		}
	}
	return next
}

// SameVotes reports whether two files have the same majorities.
func SameVotes(a, b []byte) bool { return ballotOf(a).equal(ballotOf(b)) }

// Votes returns a text that files share if they have the same majorities.
func Votes(text []byte) []byte {
	b := ballotOf(text)
	maps.DeleteFunc(b.votes, func(_ uint32, votes int64) bool { return votes == 0 })
	return fmt.Append(nil, b.votes, b.surplus)
}

// ChangesTies reports whether the votes change beside a tie breaker. Half of them can be a quorum then, so no steps overlap.
func ChangesTies(running, next []byte) bool {
	breaksTies := func(text []byte) bool {
		value, set := editor.Get(text, tieBreakerKey)
		return set && value != "0"
	}
	return (breaksTies(running) || breaksTies(next)) && !SameVotes(running, next)
}

// FirstStep returns nil if the majorities of the running file and the next one overlap. Otherwise it returns the running file
// with the votes of the first of several steps, each of which overlaps the one before. possible is false if there are no such steps.
func FirstStep(running, next []byte, isMember func(id uint32) bool) (text []byte, possible bool) {
	start, goal := ballotOf(running), ballotOf(next)
	if !start.overlaps(start) { // any change is a repair then
		return nil, true
	}
	var steps []ballot
	for b := start; !b.overlaps(goal); steps = append(steps, b) {
		before := b
		if b = b.toward(goal, isMember); b.equal(before) || len(steps) == maxSteps {
			return nil, false
		}
	}
	if len(steps) == 0 {
		return nil, true
	}
	text, err := steps[0].write(running)
	return text, err == nil
}

// write puts the votes into a file that has the same voters.
func (b ballot) write(text []byte) (_ []byte, err error) {
	set := func(key string, n int64) {
		if err == nil {
			text, err = editor.Set(text, key, strconv.FormatInt(n, 10))
		}
	}
	nodes, _ := editor.Nodes(text) // ballotOf has read it
	for i := range nodes {
		if votes := b.votes[nodes[i].ID]; votes != int64(nodes[i].Votes) {
			set(nodes[i].Key("quorum_votes"), votes)
		}
	}
	votes, hasDevice := b.votes[device]
	if hasDevice {
		set(deviceVotesKey, votes)
	}
	if hasDevice || b.explicit { // votequorum does not expect the explicit votes of a device by itself
		set(expectedKey, b.expected())
	}
	return text, err
}
