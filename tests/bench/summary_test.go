//go:build linux

package bench

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/report"
)

const (
	summarySection = "summary"
	repositoryRoot = "../.."
	pageFile       = "docs/performance.md"
	chartFile      = "docs/images/performance.svg"
	readmeFile     = "README.md"
)

var updateFlag = flag.Bool("update", false, "rewrite the summaries and the chart from the tables of "+pageFile)

// headlines select the rows of the summary. All compare C with Go on encrypted knet.
var headlines = []struct{ label, section, row string }{
	{"64 B messages, 1 Gbit/s links", "TestBesideC/gigabit-knet-aes", "64 B"},
	{"8 kB messages, 1 Gbit/s links", "TestBesideC/gigabit-knet-aes", "8 kB"},
	{"8 kB messages, unlimited links", "TestBesideC/knet-aes", "8 kB"},
	{"median latency, 1 Gbit/s links", "TestBesideC/gigabit-knet-aes", "latency, p50"},
	{"request and response, 16 nodes 1 ms apart", "TestDelayRequests", "16 nodes, back to back, p50"},
	{"the same within one of two sites, 8 nodes", "TestDelayRequests", "two sites, back to back, p50"},
	{"delivery pause when a daemon is killed", "TestFailures", "daemon killed"},
	{"delivery pause when a host fails", "TestFailures", "host fails"},
	{"the same with silence_timeout: 1500", "TestFailures", "host fails, silence_timeout 1500"},
	{"resident memory of an idle daemon", "TestIdle", "knet, aes256/sha256, resident memory"},
	{"CPU use of an idle daemon", "TestIdle", "knet, aes256/sha256, CPU"},
}

// quantity is a cell of a table.
type quantity struct {
	text  string
	value float64
}

// headline is a row of the summary, with the values of C and Go.
type headline struct {
	label string
	sides [2]quantity
}

func readHeadlines(page string) ([]headline, error) {
	var rows []headline
	for _, h := range headlines {
		_, section, _ := strings.Cut(page, "<!-- begin "+h.section+" -->")
		section, _, _ = strings.Cut(section, "<!-- end ")
		match := regexp.MustCompile(`(?m)^\| ` + regexp.QuoteMeta(h.row) + ` \| (.+?) \| (.+?) \|`).FindStringSubmatch(section)
		if match == nil {
			return nil, fmt.Errorf("the table %s has no row %q", h.section, h.row)
		}
		line := headline{label: h.label}
		for i, text := range match[1:] {
			digits, _, _ := strings.Cut(text, " ")
			value, err := strconv.ParseFloat(digits, 64)
			if err != nil {
				return nil, fmt.Errorf("the table %s, row %q: %w", h.section, h.row, err)
			}
			line.sides[i] = quantity{text, value}
		}
		rows = append(rows, line)
	}
	return rows, nil
}

// summarize derives the summary, the chart and the README's table from the tables of the page below root.
func summarize(t *testing.T, root string) {
	t.Helper()
	path := filepath.Join(root, pageFile)
	page, source := shareSource(harness.ReadFile(t, path))
	rows, err := readHeadlines(page)
	harness.Must(t, err)
	cells := make([][]string, len(rows))
	for i, r := range rows {
		cells[i] = []string{r.label, r.sides[0].text, r.sides[1].text}
	}
	summary := report.Table([]string{"measurement", names[0], names[1]}, cells)
	harness.Must(t, os.WriteFile(path, []byte(page), 0o644))
	harness.Must(t, report.Update(path, summarySection, summary+"\n"+source))
	harness.Must(t, report.Update(filepath.Join(root, readmeFile), summarySection, summary))
	harness.Must(t, os.WriteFile(filepath.Join(root, chartFile), []byte(chart(rows)), 0o644))
}

// copyOfPages returns a directory with the files that summarize writes.
func copyOfPages(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	harness.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(root, chartFile)), 0o755))
	for _, name := range []string{pageFile, chartFile, readmeFile} {
		harness.Must(t, os.WriteFile(filepath.Join(root, name), []byte(harness.ReadFile(t, filepath.Join(repositoryRoot, name))), 0o644))
	}
	return root
}

func TestSummaryIsCurrent(t *testing.T) {
	if *updateFlag {
		summarize(t, repositoryRoot)
	}
	root := copyOfPages(t)
	summarize(t, root)
	for _, name := range []string{pageFile, chartFile, readmeFile} {
		if harness.ReadFile(t, filepath.Join(root, name)) != harness.ReadFile(t, filepath.Join(repositoryRoot, name)) {
			t.Errorf("%s does not match the tables; run: go test ./tests/bench -run TestSummaryIsCurrent -update", name)
		}
	}
}

func TestPublishUpdatesSummary(t *testing.T) {
	root := copyOfPages(t)
	path := filepath.Join(root, pageFile)
	page := regexp.MustCompile(`\| daemon killed \| \S+`).ReplaceAllString(harness.ReadFile(t, path), "| daemon killed | 987654")
	page += fmt.Sprintf("<!-- begin %s -->\n<!-- end %[1]s -->\n", t.Name())
	harness.Must(t, os.WriteFile(path, []byte(page), 0o644))
	new(table).publish(t, settings{page: path, rows: regexp.MustCompile("")})
	for name, want := range map[string]int{pageFile: 2, chartFile: 1, readmeFile: 1} {
		if got := strings.Count(harness.ReadFile(t, filepath.Join(root, name)), "987654 ms"); got != want {
			t.Errorf("%s has the new value %d times, want %d", name, got, want)
		}
	}
	if _, err := readHeadlines(strings.Replace(page, "| daemon killed |", "| renamed |", 1)); err == nil {
		t.Error("a missing row was accepted")
	}
}
