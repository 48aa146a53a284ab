package status

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/view"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
	"github.com/corosync-go/corosync/tests/quorumring"
)

// quorumOptions draws a configuration that votequorum accepts.
func quorumOptions(rnd *rand.Rand) (kind string, votes []uint32, keys map[string]any) {
	kinds := []string{"plain", "two_node", "lowest", "highest", "list", "last_man_standing", "ffsplit", "lms", "master_wins"}
	const on = uint8(1)
	kind, keys = kinds[rnd.IntN(len(kinds))], map[string]any{}
	var total uint32
	weighted := kind != "last_man_standing" && rnd.IntN(2) == 0
	for i := range 2 + rnd.IntN(6) {
		if votes = append(votes, 1); weighted && i > 1 {
			votes[i] = rnd.Uint32N(4)
		}
		total += votes[i]
	}
	rnd.Shuffle(len(votes), func(i, j int) { votes[i], votes[j] = votes[j], votes[i] })
	if rnd.IntN(3) == 0 {
		keys["quorum.wait_for_all"] = on
	}
	switch kind {
	case "two_node":
		keys["quorum.two_node"] = on
	case "lowest", "highest":
		keys["quorum.auto_tie_breaker"], keys["quorum.auto_tie_breaker_node"] = on, kind
	case "list":
		format := []string{"%d %d %d", "%d %d,%d"}[rnd.IntN(2)]
		keys["quorum.auto_tie_breaker"] = on
		keys["quorum.auto_tie_breaker_node"] = fmt.Sprintf(format, 1+rnd.IntN(len(votes)), 1+rnd.IntN(len(votes)), 1+rnd.IntN(len(votes)))
	case "last_man_standing":
		if keys["quorum.last_man_standing"] = on; total%2 == 0 && rnd.IntN(2) == 0 {
			keys["quorum.auto_tie_breaker"] = on
		}
	case "ffsplit", "lms", "master_wins":
		device := 1 + rnd.Uint32N(total-1)
		total += device
		keys["quorum.device.model"], keys["quorum.device.votes"], keys["quorum.expected_votes"] = "net", device, total
		if kind != "ffsplit" {
			keys["quorum.device.net.algorithm"] = "lms"
		}
	}
	if rnd.IntN(5) == 0 {
		keys["quorum.expected_votes"] = total + rnd.Uint32N(3)
	}
	return kind, votes, keys
}

// Real engines go through random failures until they lose quorum, and each result was predicted from what they reported before.
// Only the votes of the device are a model; tests/ctl has the real corosync-qnetd.
func TestPredictionsMatchVotequorum(t *testing.T) {
	results := map[string]int{}
	for seed := range uint64(4000) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		kind, votes, keys := quorumOptions(rnd)
		ring, hasDevice := quorumring.New(quiet{t}, votes, keys), keys["quorum.device.model"] != nil
		var members []uint32
		for i := range votes {
			members = append(members, uint32(i+1))
		}
		cutOff, arbiter := 1+rnd.Uint32N(uint32(4*len(votes))), true // in a quarter of the runs, one node cannot reach it
		cast := func(id uint32) bool {
			return arbiter && id != cutOff && (kind != "ffsplit" || len(members) > len(votes)/2 || len(votes)%2 == 0 && len(members) == len(votes)/2)
		}
		ring.Form(members, cast)
		for _, id := range members {
			if hasDevice {
				ring.Register(id, kind == "master_wins")
			}
		}
		ring.Poll(cast)
		quorate := func() bool {
			return !slices.ContainsFunc(members, func(id uint32) bool {
				info, err := ring.Info(id, id)
				return err != nil || info.Flags&votequorum.Quorate == 0
			})
		}
		for quorate() && len(members) > 1 {
			here := members[rnd.IntN(len(members))]
			c := assemble([]view.View{{Node: here, Quorate: true, Members: members, Keys: ring.Keys(here)}}, here, noon)
			c.readVotes(func(id uint32) (votequorum.Info, error) { return ring.Info(here, id) })

			lost := failureSet{device: hasDevice && rnd.IntN(4) == 0}
			rnd.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
			if count := 1 + rnd.IntN(1+rnd.IntN(len(members)-1)); !lost.device || rnd.IntN(2) == 0 {
				lost.nodes, members = members[:count], members[count:]
			}
			predicted := c.survives(lost)
			if arbiter = arbiter && !lost.device; len(lost.nodes) > 0 {
				ring.Form(members, cast)
			} else if keys["quorum.device.net.algorithm"] != "lms" || keys["quorum.wait_for_all"] == nil {
				ring.Poll(cast)
			} else {
				arbiter = true // corosync-qdevice repeats its vote, and the arbiter returns before the next failure
			}
			if got := quorate(); got != predicted {
				t.Fatalf("seed %d: votes %v, %v: after the loss of %+v, %v are quorate: %t", seed, votes, keys, lost, members, got)
			}
			if results[fmt.Sprint(kind, " ", predicted)]++; kind == "last_man_standing" && rnd.IntN(2) == 0 {
				ring.Advance(time.Minute)
			}
		}
	}
	t.Log(results)
	for what, count := range results {
		if count < 50 || len(results) != 2*9 {
			t.Errorf("%s occurs %d times, among %d kinds of results", what, count, len(results))
		}
	}
}

// quiet drops the logs of the engines.
type quiet struct{ testing.TB }

func (quiet) Log(...any)          {}
func (quiet) Logf(string, ...any) {}
