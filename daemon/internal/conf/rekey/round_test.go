package rekey

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
)

// Node 1 proposes a key, and needs nodes 2 and 3. Whole clusters are tested in tests/sim.
func TestDecide(t *testing.T) {
	const old, next, wait, activate = "aes256/sha256/01", "aes256/sha256/02", "wait", "<nil>"
	all := []totem.NodeID{1, 2, 3}
	has := &message{State: State{Active: old}, Next: next, Needed: all}
	returned := &message{State: State{Active: old}, Next: next, Needed: all, Left: all[2:]}
	lacks, uses := &message{State: State{Active: old}}, &message{State: State{Active: next}}
	busy := &message{State: State{Active: old, Busy: true}}
	for name, tc := range map[string]struct {
		reports       []*message
		members       int
		early, expiry string
	}{
		"all have it":             {[]*message{has, has, has}, 3, activate, activate},
		"two lack it":             {[]*message{has, lacks, lacks}, 3, "n2, n3 still had the old key", "n2, n3 still"},
		"upstream is silent":      {[]*message{has, has}, 3, wait, "n3 did not confirm"},
		"upstream was unobserved": {[]*message{returned, returned}, 3, wait, activate},
		"one node observed it":    {[]*message{returned, has}, 3, wait, "n3 did not confirm"},
		"a slow reader returned":  {[]*message{returned, returned, busy}, 3, wait, "n3 was still reading"},
		"one left":                {[]*message{returned, returned}, 2, wait, "n3 left the membership"},
		"one left, one switched":  {[]*message{returned, uses}, 2, activate, activate},
		"one left, one lacks it":  {[]*message{returned, lacks}, 2, "n2 still", "n2 still"},
		"the own report is late":  {nil, 3, wait, "n1 did not confirm"},
	} {
		for expired, want := range map[bool]string{false: tc.early, true: tc.expiry} {
			r := round{members: all[:tc.members], reports: map[totem.NodeID]*message{}, expired: expired}
			for i, report := range tc.reports {
				r.reports[all[i]] = report
			}
			got := wait
			if objections, final := r.decide(next, 1); final {
				got = fmt.Sprint(refusal(objections, func(id totem.NodeID) string { return fmt.Sprintf("n%d", id) }))
			}
			if !strings.Contains(got, want) {
				t.Errorf("%s, expired %v: %q, want %q", name, expired, got, want)
			}
		}
	}
}
