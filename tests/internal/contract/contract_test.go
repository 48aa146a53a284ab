package contract

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// outages isolates node 3 of 3 every 20 s. T is 3.65 s, and D is 8.03 s.
func outages(count, seconds int) faults.Scenario {
	return faults.Scenario{Nodes: 3, Token: 3 * time.Second, Faults: []fault.Fault{{Kind: fault.Isolate, Node: 3}},
		Length: time.Duration(seconds) * time.Second, Period: 20 * time.Second, Repeats: count - 1, Duration: time.Duration(count+1) * 20 * time.Second}
}

// play stalls a complete ring during each outage. The victim, if any, is evicted and readmitted at the given seconds.
func play(s faults.Scenario, victim, out, back int) clients.Run {
	r := clients.Run{Traces: make([]clients.Trace, s.Nodes), To: s.Duration}
	for _, id := range r.All().IDs() {
		for second := range int(s.Duration.Seconds()) {
			at, rest := time.Duration(second)*time.Second, r.All().Without(clients.SetOf(victim))
			add := func(kind clients.Kind, nodes clients.Set) {
				r.Traces[id-1] = append(r.Traces[id-1], clients.Event{At: at, Sent: at, Kind: kind, Nodes: nodes, Write: clients.Write{Sender: id}})
			}
			switch {
			case second == back:
				add(clients.Quorate, r.All())
			case second == out && id == victim:
				add(clients.Inquorate, clients.SetOf(id))
			case second == out:
				add(clients.Left, clients.SetOf(victim))
				add(clients.Quorate, rest)
			}
			stalled := slices.ContainsFunc(s.Episodes(), func(e faults.Span) bool { return e.From < at && at < e.To })
			if !stalled || out <= second && second < back {
				add(clients.Delivered, clients.Set{})
			}
		}
	}
	return r
}

func TestEvictionRules(t *testing.T) {
	for _, row := range []struct {
		count, seconds, victim, out, back int
		want                              []string
	}{
		{9, 3, 0, 0, 0, nil},
		{1, 12, 3, 8, 14, nil},
		{3, 5, 3, 45, 48, nil},
		{9, 3, 3, 103, 105, []string{"forbidden-eviction"}},
		{1, 6, 3, 6, 8, []string{"forbidden-eviction"}},
		{1, 12, 3, 5, 14, []string{"early-eviction"}},
		{1, 9, 2, 8, 9, []string{"healthy-evicted"}},
		{1, 12, 3, 8, 35, []string{"late-readmission"}},
		{1, 18, 0, 0, 0, []string{"long-stall"}},
		{9, 6, 0, 0, 0, []string{"missing-eviction"}},
	} {
		s := outages(row.count, row.seconds)
		_, got := Check(s, play(s, row.victim, row.out, row.back))
		if !slices.EqualFunc(got, row.want, func(v Violation, rule string) bool { return v.Rule == rule }) {
			t.Errorf("%+v: got %v", row, got)
		}
	}
}
