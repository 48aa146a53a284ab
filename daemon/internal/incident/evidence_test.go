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
	facts = append(facts, fact{Kind: factSilent, Node: 1, Peer: 6, Millis: 5},
		fact{Kind: factRejected, Node: 1, Peer: 7, Text: "key"}, fact{Kind: factRejected, Node: 2, Peer: 7, Text: "version"})
	got := evidence(slices.Repeat(facts, 2), func(id uint32) string { return fmt.Sprint("n", id) })
	if !slices.Equal(got, []string{
		"n4, n5 answered no probe from n1, n2, n3 for 800 ms.",
		"6 of 30 probes from n6 to n1, n2, n3 were lost at random.",
		"n6 answered no probe from n1 for 5 ms.",
		"n1 rejected the packets of n7: key.",
		"n2 rejected the packets of n7: version.",
	}) {
		t.Errorf("%q", got)
	}
}
