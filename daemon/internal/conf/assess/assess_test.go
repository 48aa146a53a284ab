package assess

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

func TestEveryKeyHasAClass(t *testing.T) {
	for i := range config.Schema {
		if name := config.Schema[i].Name; ClassOf(name) == Unclassified {
			t.Errorf("%s is neither safe, checked nor risky; see keys.go", name)
		}
	}
}

func TestRisksAreDocumented(t *testing.T) {
	for path, format := range map[string]string{"docs/configuration.md": "| `%s` |", "packaging/man/corosyncctl.8": ".It Li %s\n"} {
		text, err := os.ReadFile("../../../../" + path)
		if err != nil {
			t.Fatal(err)
		}
		for _, kind := range api.Risks {
			if !strings.Contains(string(text), fmt.Sprintf(format, kind)) {
				t.Errorf("%s lacks the risk %s", path, kind)
			}
		}
	}
}

func fileWith(votes []int, device int) []byte {
	text := "quorum {\nprovider: corosync_votequorum\n"
	if device > 0 {
		text += fmt.Sprintf("device {\nmodel: net\nvotes: %d\n}\n", device)
	}
	text += "}\nnodelist {\n"
	for i, n := range votes {
		text += fmt.Sprintf("node {\nnodeid: %d\nring0_addr: 192.0.2.%[1]d\nquorum_votes: %d\n}\n", i+1, n)
	}
	return []byte(text + "}\n")
}

// hasMajority takes a set of voters as bits.
func hasMajority(b ballot, set uint) bool {
	var sum int64
	for id, votes := range b.votes {
		sum += votes * int64(set>>id&1)
	}
	return 2*sum > b.expected()
}

// The steps are checked against all subsets of the voters.
func TestStepsOverlapAndKeepQuorum(t *testing.T) {
	rnd, splits := rand.New(rand.NewPCG(1, 1)), 0
	for range 500 {
		nodes, withDevice, limit := 1+rnd.IntN(5), rnd.IntN(4)/3, 1<<rnd.IntN(8)
		draw := func() []byte {
			votes := make([]int, nodes)
			for i := range votes {
				votes[i] = 1 + rnd.IntN(limit)
			}
			return fileWith(votes, withDevice*(1+rnd.IntN(limit)))
		}
		text, goal, members := draw(), draw(), rnd.UintN(1<<(nodes+1))|1
		quorate := withDevice == 0 && hasMajority(ballotOf(text), members) && hasMajority(ballotOf(goal), members)
		for done := false; !done; {
			next, possible := FirstStep(text, goal, func(id uint32) bool { return members>>id&1 == 1 })
			if !possible {
				t.Fatalf("no steps from %v to %v", ballotOf(text), ballotOf(goal))
			}
			if done = next == nil; done {
				next = goal
			} else {
				splits++
			}
			from, to := ballotOf(text), ballotOf(next)
			for set := range uint(1) << (nodes + 1) {
				if hasMajority(from, set) && hasMajority(to, ^set) {
					t.Fatalf("%v and %v do not overlap", from, to)
				}
			}
			if text = next; quorate && !hasMajority(to, members) {
				t.Fatalf("the members %b lose quorum at %v", members, to)
			}
		}
	}
	if splits == 0 {
		t.Error("no change was split")
	}
}
