package ctl

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
)

func nodesWith(nodes int, quorum string) []byte {
	var list strings.Builder
	for id := 1; id <= nodes; id++ {
		fmt.Fprintf(&list, "node {\nname: n%d\nnodeid: %[1]d\nring0_addr: 10.0.0.%[1]d\n}\n", id)
	}
	return fmt.Appendf(nil, "nodelist {\n%s}\nquorum {\nprovider: corosync_votequorum\n%s}\n", &list, strings.ReplaceAll(quorum, ";", "\n"))
}

func voteOptions(text []byte) string {
	var options []string
	for _, key := range []string{"two_node", "expected_votes", "device.model", "device.votes", "device.witness", "device.net.algorithm"} {
		if v := value(text, "quorum."+key); v != "" {
			options = append(options, key[strings.LastIndex(key, ".")+1:]+"="+v)
		}
	}
	return strings.Join(options, " ")
}

func TestVoteOfTheWitness(t *testing.T) {
	const (
		named, voting = "device {;witness: w;};", "device {;witness: w;model: net;votes: 1;};"
		standby       = "device {;witness: w;model: net;votes: 0;net {;algorithm: lms;};};"
		noVote, vote  = "model=net votes=0 witness=w algorithm=lms", "model=net votes=1 witness=w algorithm=ffsplit"
	)
	for _, c := range []struct {
		nodes                   int
		quorum, fitted, removed string
	}{
		{1, voting, noVote, ""},
		{3, named, noVote, ""},
		{3, standby, noVote, ""},
		{2, "two_node: 1;expected_votes: 2;" + named, vote, "two_node=1"},
		{3, "expected_votes: 4;" + voting, noVote, ""},
		{4, "expected_votes: 6;" + standby, "expected_votes=7 " + vote, "expected_votes=6"},
		{3, "device {;model: net;votes: 1;};", "model=net votes=1", ""},
		{3, "expected_votes: 5;device {;model: net;votes: 2;};", "expected_votes=5 model=net votes=2", ""},
		{3, "device {;witness: w;model: net;net {;algorithm: lms;};};", "model=net witness=w algorithm=lms", ""},
	} {
		text := nodesWith(c.nodes, c.quorum)
		if fitted, err := fitWitness(text); err != nil || voteOptions(fitted) != c.fitted {
			t.Errorf("%d nodes with %q: got %q, %v; want %q", c.nodes, c.quorum, voteOptions(fitted), err, c.fitted)
		}
		if removed, err := withoutWitness(text, true); err != nil || voteOptions(removed) != c.removed {
			t.Errorf("%d nodes without %q: got %q, %v; want %q", c.nodes, c.quorum, voteOptions(removed), err, c.removed)
		}
	}
}

// The rules are those of docs/quorum-reference.md.
func TestWitnessTimeouts(t *testing.T) {
	for _, c := range []struct{ token, consensus, want uint32 }{
		{3000, 3600, 3000}, {1000, 1200, 1250}, {5000, 6000, 5000}, {30000, 36000, 10000}, {5500, 1100, 3000},
	} {
		var cfg config.Config
		cfg.Totem.TokenMs, cfg.Totem.ConsensusMs = c.token, c.consensus
		timeout, sync := witnessTimeouts(&cfg, fmt.Appendf(nil, "totem {\ntoken: %d\n}\n", c.token))
		heartbeat := timeout * 4 / 5
		if timeout != time.Duration(c.want)*time.Millisecond || 2*heartbeat >= cfg.Totem.Token()+cfg.Totem.Consensus() || sync <= heartbeat*5/2 {
			t.Errorf("%+v: got %v and %v", c, timeout, sync)
		}
	}
}
