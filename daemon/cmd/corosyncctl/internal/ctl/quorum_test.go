package ctl

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func testNode(id int) editor.Node {
	return editor.Node{ID: uint32(id), Name: fmt.Sprint("n", id), Votes: 1, Links: [editor.MaxLinks]string{fmt.Sprint("192.0.2.", id)}}
}

func testFile(nodes int, settings ...string) []byte {
	text := fmt.Appendf(nil, initialFile, "test", 1, "/var/log")
	for id := range nodes {
		text = must(editor.AddNode(text, testNode(id+1)))
	}
	return must(applySettings(text, must(parseSettings(settings))))
}

func quorumOptions(text []byte) string {
	var list []string
	for _, key := range []string{twoNodeKey, expectedKey, deviceVotesKey, tieNodesKey} {
		if v := value(text, key); v != "" {
			list = append(list, strings.TrimPrefix(key, "quorum.")+"="+v)
		}
	}
	return strings.Join(list, " ")
}

// Each case adds a node and removes it again.
func TestQuorumOptionsFollowTheSize(t *testing.T) {
	const device, lms = "quorum.device.model=net ", "quorum.device.model=net quorum.device.net.algorithm=lms "
	for _, c := range []struct {
		nodes                         int
		settings, noVote, grown, back string
	}{
		{1, "", "", "two_node=1", ""},
		{2, "quorum.two_node=1", "two_node=1", "", "two_node=1"},
		{3, "quorum.expected_votes=3", "expected_votes=3", "expected_votes=4", "expected_votes=3"},
		{1, "node.1.quorum_votes=2", "", "", ""},
		{1, "quorum.auto_tie_breaker=1", "", "", ""},
		{1, "quorum.provider=other", "", "", ""},
		{2, device, "expected_votes=4 device.votes=1", "expected_votes=4 device.votes=1", "device.votes=1"},
		{1, device + "quorum.device.votes=1", "device.votes=1", "device.votes=1", "device.votes=1"},
		{3, lms, "expected_votes=5 device.votes=2", "expected_votes=7 device.votes=3", "expected_votes=5 device.votes=2"},
		{2, lms, "device.votes=1", "", ""},
		{3, lms + "quorum.device.votes=2 quorum.expected_votes=5", "expected_votes=5 device.votes=2",
			"expected_votes=7 device.votes=3", "expected_votes=5 device.votes=2"},
	} {
		text, node := testFile(c.nodes, strings.Fields(c.settings)...), testNode(9)
		step := func(want string, change func() ([]byte, error)) {
			for range 2 { // an interrupted step is repeated
				if text = must(change()); quorumOptions(text) != want {
					t.Errorf("%d nodes, %s: got %q, want %q", c.nodes, c.settings, quorumOptions(text), want)
				}
			}
		}
		step(c.noVote, func() ([]byte, error) { return markPending(text, node, pendingJoin) })
		step(c.grown, func() ([]byte, error) { return withVote(text, node.ID) })
		step(c.noVote, func() ([]byte, error) { return markPending(text, node, pendingRemove) })
		step(c.back, func() ([]byte, error) { return withoutNode(text, node.ID) })
	}
}

func TestRemovedNodeBreaksNoTies(t *testing.T) {
	for list, want := range map[string]string{"3 1 13": "1 13", "3": "", "highest": "highest"} {
		if got := value(must(withoutNode(testFile(5, tieNodesKey, list), 3)), tieNodesKey); got != want {
			t.Errorf("%s: got %q, want %q", list, got, want)
		}
	}
}

func TestAssignID(t *testing.T) {
	plain := testFile(2)
	joining := must(markPending(plain, testNode(5), pendingJoin))
	for _, c := range []struct {
		text       []byte
		used, want uint32
		entry      entry
		outcome    api.Outcome
	}{
		{plain, 0, 3, entry{Name: "new"}, api.Done},
		{plain, 7, 8, entry{Name: "new"}, api.Done},
		{plain, maxNodeID, 3, entry{Name: "new"}, api.Done},
		{plain, 0, 0, entry{Name: "N2"}, api.Refused},
		{plain, 0, 0, entry{Name: "new", ID: 2}, api.Refused},
		{plain, 0, 0, entry{Name: "new", Links: testNode(1).Links}, api.Refused},
		{joining, 0, 0, entry{Name: "new"}, api.Busy},
		{joining, 0, 5, entry{Name: "n5", Links: testNode(5).Links}, api.Done},
	} {
		if id, err := c.entry.assignID(c.text, c.used); outcomeOf(err) != c.outcome || err == nil && id != c.want {
			t.Errorf("%+v after %d: got %d, %v", c.entry, c.used, id, err)
		}
	}
}
