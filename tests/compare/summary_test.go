//go:build linux

package compare

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/clients"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/report"
	"github.com/corosync-go/corosync/tests/netns"
)

// The verdicts on corosync-go in one scenario.
const (
	better      = "better"
	alike       = "alike"
	varies      = "varies"
	accepted    = "accepted"
	worse       = "worse"
	notMeasured = "not measured"
)

func (c comparison) verdict() string {
	switch {
	case !c.complete:
		return notMeasured
	case len(c.unaccepted()) > 0:
		return worse
	case len(c.worse()) > 0:
		return accepted
	case len(c.rounds) > 1:
		return varies
	case len(c.rounds[0].c.worseThan(c.rounds[0].ours)) > 0:
		return better
	}
	return alike
}

// summary is a Markdown table by class of fault, and lists of the scenarios that are worse, accepted or were not measured.
func summary(results []comparison) string {
	var rows [][]string
	addRow := func(name string, match func(faults.Scenario) bool) {
		group := slices.DeleteFunc(slices.Clone(results), func(c comparison) bool { return !c.complete || !match(c.scenario) })
		if len(group) > 0 {
			rows = append(rows, summaryRow(name, group))
		}
	}
	for _, kind := range append(faults.Kinds(), faults.Outages()...) {
		addRow(string(kind), func(s faults.Scenario) bool { return s.Has(kind) })
	}
	addRow("passing faults", faults.Scenario.Passing)
	addRow("weighted votes", func(s faults.Scenario) bool { return s.Votes != nil })
	addRow("quorum device", func(s faults.Scenario) bool { return s.Device != "" })
	addRow("mixed rings", func(s faults.Scenario) bool { return len(s.CNodes) > 0 })
	addRow("all", func(faults.Scenario) bool { return true })
	text := report.Table([]string{"", "scenarios", better, alike, varies, accepted, worse,
		"lost commits, C / Go", "two owners, C / Go", "hosts reset, C / Go", "time stalled, C / Go"}, rows)
	var evictions, others string
	for _, c := range results {
		switch {
		case !c.complete:
			others += fmt.Sprintf("- Seed %d was not measured.\n", c.scenario.Seed)
		case c.evictsToEndStalls():
			evictions += c.listItem()
		case len(c.worse()) > 0:
			others += c.listItem()
		}
	}
	if evictions != "" {
		text += "\nThe C daemon keeps a faulty node and stalls the others, while corosync-go evicts it:\n\n" + evictions
	}
	if others != "" {
		text += "\nOther differences:\n\n" + others
	}
	return text
}

func (c comparison) listItem() string {
	var criteria, reasons []string
	for _, criterion := range c.worse() {
		criteria, reasons = append(criteria, string(criterion)), append(reasons, c.accepted[criterion])
	}
	return strings.TrimSpace(fmt.Sprintf("- Seed %d is %s (%s). %v. C: %v. Go: %v. %s", c.scenario.Seed, c.verdict(), strings.Join(criteria, ", "),
		c.scenario, c.rounds[0].c, c.rounds[0].ours, strings.Join(slices.Compact(reasons), " "))) + "\n"
}

// summaryRow adds up first rounds only, because later rounds are not a random sample.
func summaryRow(name string, group []comparison) []string {
	verdicts := map[string]int{}
	var lost, owners, reset [2]int
	var stalled [2]float64
	for _, c := range group {
		verdicts[c.verdict()]++
		for i, o := range []outcome{c.rounds[0].c, c.rounds[0].ours} {
			lost[i] += o.Lost + o.LastPass
			owners[i] += o.Owners.Len()
			reset[i] += o.Resets.Hosts().Len()
			stalled[i] += o.Stalled.Seconds()
		}
	}
	row := []string{name, fmt.Sprint(len(group))}
	for _, verdict := range []string{better, alike, varies, accepted, worse} {
		row = append(row, fmt.Sprint(verdicts[verdict]))
	}
	for _, pair := range [][2]int{lost, owners, reset} {
		row = append(row, fmt.Sprintf("%d / %d", pair[0], pair[1]))
	}
	return append(row, fmt.Sprintf("%.0f s / %.0f s", stalled[0], stalled[1]))
}

func publish(t *testing.T, path, text, command string) {
	machine, err := report.Machine()
	if err != nil {
		t.Fatal(err)
	}
	banner, err := exec.Command(netns.CDaemon().Path, "-v").Output()
	if err != nil {
		t.Fatal(err)
	}
	peer, _, _ := strings.Cut(string(banner), "\n")
	revision := report.Revision()
	if os.Getenv("COROSYNC_GO_DAEMON") != "" {
		revision += " with a prebuilt daemon"
	}
	source := fmt.Sprintf("`%s`, %s, %s.\n%s.\nC: %s.", command, time.Now().UTC().Format(time.DateOnly), revision, machine, peer)
	if err := report.Update(path, "TestCompare", strings.TrimSpace(text)+"\n\n<sub>"+source+"</sub>"); err != nil {
		t.Fatal(err)
	}
}

func TestSummaryFitsThePage(t *testing.T) {
	netns.Need(t, netns.CDaemon().Path)
	s := faults.Scenario{Seed: 7, Duration: 10 * time.Second, Faults: []fault.Fault{{Kind: fault.Loss}}}
	slow := outcome{Score: clients.Score{Gaps: faults.Gaps{Stalled: 4 * time.Second}}}
	bad := outcome{Score: clients.Score{Resets: clients.Resets{Pacemaker: clients.SetOf(3)}}}
	results := []comparison{
		{scenario: faults.Scenario{Seed: 8}},
		{scenario: s, accepted: acceptance{clients.HostsReset: "Why."}, rounds: []round{{slow, bad}}, complete: true},
	}
	for _, rounds := range [][]round{{{}}, {{c: bad}}, {{ours: bad}, {}}, {{ours: bad}, {ours: bad}}} {
		results = append(results, comparison{scenario: s, rounds: rounds, complete: true})
	}
	path := filepath.Join(t.TempDir(), "page.md")
	text, err := os.ReadFile("../../docs/comparison.md")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
	publish(t, path, summary(results), "make compare")
	if text, err = os.ReadFile(path); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"| loss | 5 | 1 | 1 | 1 | 1 | 1 | 0 / 0 | 0 / 0 | 1 / 3 | 4 s / 0 s |",
		"evicts it:\n\n- Seed 7 is accepted", "Why.", "Seed 7 is worse", "Seed 8 was not measured"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}
