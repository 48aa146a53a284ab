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
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/report"
	"github.com/corosync-go/corosync/tests/netns"
)

// The verdicts on corosync-go in one scenario.
const (
	better      = "better"
	alike       = "alike"
	varies      = "varies"
	worse       = "worse"
	notMeasured = "not measured"
)

func (c comparison) verdict() string {
	switch {
	case !c.complete:
		return notMeasured
	case len(c.worse()) > 0:
		return worse
	case len(c.rounds) > 1:
		return varies
	case len(c.rounds[0].c.worseThan(c.rounds[0].ours)) > 0:
		return better
	}
	return alike
}

// summary is a Markdown table by class of fault, and a list of the scenarios that are worse or were not measured.
func summary(results []comparison) string {
	var rows [][]string
	addRow := func(name string, match func(faults.Scenario) bool) {
		group := slices.DeleteFunc(slices.Clone(results), func(c comparison) bool { return !c.complete || !match(c.scenario) })
		if len(group) > 0 {
			rows = append(rows, summaryRow(name, group))
		}
	}
	for _, kind := range faults.Kinds() {
		addRow(string(kind), func(s faults.Scenario) bool {
			return slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Kind == kind })
		})
	}
	addRow("mixed rings", func(s faults.Scenario) bool { return len(s.CNodes) > 0 })
	addRow("all", func(faults.Scenario) bool { return true })
	text := report.Table([]string{"", "scenarios", better, alike, varies, worse, "time stalled, C / Go", "quorum or member lost, C / Go"}, rows) + "\n"
	for _, c := range results {
		switch c.verdict() {
		case worse:
			text += fmt.Sprintf("- Seed %d is worse. %v. C: %v. Go: %v.\n", c.scenario.Seed, c.scenario, c.rounds[0].c, c.rounds[0].ours)
		case notMeasured:
			text += fmt.Sprintf("- Seed %d was not measured.\n", c.scenario.Seed)
		}
	}
	return text
}

// summaryRow adds up first rounds only, because later rounds are not a random sample.
func summaryRow(name string, group []comparison) []string {
	verdicts := map[string]int{}
	var total float64
	var stalled [2]float64
	var lost [2]int
	for _, c := range group {
		verdicts[c.verdict()]++
		total += c.scenario.Duration.Seconds()
		for i, o := range []outcome{c.rounds[0].c, c.rounds[0].ours} {
			stalled[i] += o.Stalled.Seconds()
			if o.lostQuorum || o.lostMember {
				lost[i]++
			}
		}
	}
	row := []string{name, fmt.Sprint(len(group))}
	for _, verdict := range []string{better, alike, varies, worse} {
		row = append(row, fmt.Sprint(verdicts[verdict]))
	}
	return append(row, fmt.Sprintf("%.0f %% / %.0f %%", 100*stalled[0]/total, 100*stalled[1]/total), fmt.Sprintf("%d / %d", lost[0], lost[1]))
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
	bad := outcome{Gaps: faults.Gaps{Stalled: 4 * time.Second}, lostQuorum: true}
	results := []comparison{{scenario: faults.Scenario{Seed: 8}}}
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
	for _, want := range []string{"| loss | 4 | 1 | 1 | 1 | 1 | 10 % / 20 % | 1 / 2 |", "Seed 7 is worse", "Seed 8 was not measured"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}
