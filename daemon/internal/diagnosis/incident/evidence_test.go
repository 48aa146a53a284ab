package incident

import (
	"fmt"
	"slices"
	"testing"
)

func TestEvidenceIsGrouped(t *testing.T) {
	var facts []fact
	for node := uint32(1); node <= 3; node++ {
		facts = append(facts, fact{Kind: factSilent, Node: node, Peer: 4, Millis: 900}, fact{Kind: factSilent, Node: node, Peer: 5, Millis: 800},
			fact{Kind: factLoss, Node: 6, Peer: node, Sent: 10, Answered: 8})
	}
	facts = append(facts, fact{Kind: factSilent, Node: 1, Peer: 6, Millis: 700}, fact{Kind: factSilent, Node: 6, Peer: 1, Millis: 700},
		fact{Kind: factRejected, Node: 3, Peer: 7, Text: "key"},
		fact{Kind: factRejected, Node: 1, Peer: 7, Text: "key"}, fact{Kind: factRejected, Node: 2, Peer: 7, Text: "version"})
	got := evidence(slices.Repeat(facts, 2), func(id uint32) string { return fmt.Sprint("n", id) })
	if !slices.Equal(got, []string{
		"No probe was answered for 700 ms: from n1, n2, n3 to n4, n5; between n1 and n6.",
		"6 of 30 probes were lost at random: from n6 to n1, n2, n3.",
		"Packets from n7 to n1, n3 were rejected: key.",
		"n2 rejected the packets of n7: version.",
	}) {
		t.Errorf("%q", got)
	}
}
