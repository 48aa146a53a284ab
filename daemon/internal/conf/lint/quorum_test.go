package lint

import (
	"fmt"
	"strings"
	"testing"
)

// withVotes returns a nodelist with one node for each number.
func withVotes(votes string) string {
	text := "nodelist {\n"
	for i, v := range strings.Fields(votes) {
		text += fmt.Sprintf("node {\nnodeid: %d\nring0_addr: 192.0.2.%[1]d\nquorum_votes: %s\n}\n", i+1, v)
	}
	return text + "}\n"
}

// expectProblem requires exactly one problem that contains want, or none if want is empty.
func expectProblem(t *testing.T, input string, got []Problem, want string) {
	t.Helper()
	if len(got) != min(len(want), 1) || !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("%q:\ngot  %v\nwant %s", input, got, want)
	}
}

func TestSplitBrain(t *testing.T) {
	const device = "device {;model: net;"
	for _, c := range []struct{ votes, options, want string }{
		{"1 1 1", "expected_votes: 1", "f:3: expected_votes below"},
		{"1 1 1", "expected_votes: 2", ""},
		{"1 1 1", "expected_votes: 0", ""},
		{"1 1 1", "expected_votes: 5", ""},
		{"1 1 1 1", "expected_votes: 3", "expected_votes below"},
		{"2 2 2", "expected_votes: 3", "expected_votes below"},
		{"1 0", "expected_votes: 1", ""},
		{"4294967295 1 1", "", "overflows"},
		{"1 1", "two_node: 1", ""},
		{"1 0", "two_node: 1", ""},
		{"1 1 0", "two_node: 1", ""},
		{"1 1", "two_node: 1;expected_votes: 2;wait_for_all: 1", ""},
		{"1 1", "two_node: 1;expected_votes: 1", "expected_votes below"},
		{"1 1", "two_node: 1;wait_for_all: 0", "f:4: two_node with wait_for_all"},
		{"1 1 1", "two_node: 1", "two_node with more"},
		{"1 1 1", "two_node: 0;wait_for_all: 0;last_man_standing: 0;allow_downscale: 0", ""},
		{"1 1 1 1 1", "last_man_standing: 1", "without wait_for_all"},
		{"1 1 1 1 1", "last_man_standing: 1;wait_for_all: 1", "only with fencing"},
		{"1 1 1", "allow_downscale: 1", "allow_downscale"},
		{"1 1 1 1", "auto_tie_breaker: 1;auto_tie_breaker_node: 3", ""},
		{"1 1 1 1", "auto_tie_breaker: 1;auto_tie_breaker_node: 1 3", "several nodes"},
		{"1 1 1 1", "auto_tie_breaker: 1;auto_tie_breaker_node: 1 3;wait_for_all: 1", ""},
		{"1 1 1", "auto_tie_breaker: 1;wait_for_all: 1", ""},
		{"1 1 1", "auto_tie_breaker: 1;wait_for_all: 1;expected_votes: 2", "expected_votes below"},
		{"1 1", device + "votes: 1;}", ""},
		{"1 1 1 1", device + "votes: 1;}", ""},
		{"1 1 1", device + "}", ""},
		{"1 1 1", device + "votes: 2;}", ""},
		{"1 1 1", device + "votes: 1;}", "f:5: quorum.device.votes"},
		{"1 1 1", device + "votes: 1;};expected_votes: 3", "set expected_votes to 4"},
		{"1 1 1", device + "votes: 1;};expected_votes: 4", ""},
		{"1 1", device + "votes: 1;witness: 1f;};wait_for_all: 0", "a witness with wait_for_all"},
		{"1 1", device + "votes: 1;};wait_for_all: 0", ""},
		{"1 1", device + "net {;algorithm: test;};}", "every partition"},
		{"1 1", device + "votes: 1;master_wins: 1;}", ""},
		{"1 1 1 1", device + "votes: 1;master_wins: 1;}", "master_wins"},
		{"1 1 1", "};totem {;token: 10000;consensus: 3600", "f:6: consensus below"},
		{"1 1 1 1 1", "};totem {;consensus: 3600", "consensus below"},
		{"1 1 1", "};totem {;consensus: 3650", ""},
		{"1 1", "};totem {;token: 10000;consensus: 2000", ""},
	} {
		text := strings.Replace(provider, "}", strings.ReplaceAll(c.options, ";", "\n")+"\n}", 1) + withVotes(c.votes)
		expectProblem(t, c.votes+" "+c.options, check(text), c.want)
	}
}

func TestProvider(t *testing.T) {
	for text, want := range map[string]string{
		withVotes("1"):                     "",
		withVotes("1 1"):                   "without quorum.provider",
		withVotes("1 1") + "quorum {\n}\n": "without quorum.provider",
		withVotes("1 1 1") + "quorum {\nprovider: arbiter\ntwo_node: 1\n}\n": "",
	} {
		expectProblem(t, text, check(text), want)
	}
}
