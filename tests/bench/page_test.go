//go:build linux

package bench

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/report"
	"github.com/corosync-go/corosync/tests/netns"
)

// publish replaces the section of the page that is named after the test. An incomplete table replaces nothing.
func (tab *table) publish(t *testing.T, s settings) {
	t.Helper()
	if s.page == "" {
		return
	}
	if t.Failed() || tab.incomplete || s.rows.String() != "" {
		t.Logf("the table is incomplete; %s is unchanged", s.page)
		return
	}
	machine, err := report.Machine()
	if err != nil {
		t.Fatal(err)
	}
	notes := "`" + command(t.Name()) + "`."
	if tab.peer != "" {
		notes += " " + tab.peer + "."
	}
	source := visibleSource(report.Revision() + ", on " + machine)
	if err := report.Update(s.page, t.Name(), tab.markdown()+"\n<sub>"+notes+"</sub>\n"+source); err != nil {
		t.Fatal(err)
	}
	if root, ok := strings.CutSuffix(s.page, pageFile); ok {
		summarize(t, root)
	}
}

// subtest runs f, and marks the table as incomplete if f is filtered out, skips or fails.
func (tab *table) subtest(t *testing.T, name string, f func(*testing.T)) {
	finished := false
	t.Run(name, func(t *testing.T) {
		f(t)
		finished = true
	})
	tab.incomplete = tab.incomplete || !finished
}

// command returns the command that repeats a table with the present settings.
func command(name string) string {
	command := "make bench TABLES=" + name
	var args []string
	flag.Visit(func(f *flag.Flag) {
		if slices.Contains([]string{"length", "reps", "sched", "realtime"}, f.Name) {
			args = append(args, fmt.Sprintf("-%s=%s", f.Name, f.Value))
		}
	})
	if len(args) > 0 {
		command += " ARGS='" + strings.Join(args, " ") + "'"
	}
	return command
}

func (tab *table) markdown() string {
	heads := tab.columns()
	header := []string{"", heads[0], heads[1], "ratio"}
	if tab.solo {
		header = []string{"", heads[1]}
	}
	spread := slices.ContainsFunc(tab.rows, func(r row) bool { return r.lo != r.hi })
	if spread {
		header = append(header, "range")
	}
	var rows [][]string
	for _, r := range tab.rows {
		if r.name == controlRow {
			continue
		}
		quantity := func(f float64) string {
			return strings.TrimSpace(number(f) + " " + strings.Replace(r.unit, "us", "µs", 1))
		}
		name, extremes := strings.TrimPrefix(r.name, tab.prefix), fmt.Sprintf("%.2f–%.2f", r.lo, r.hi)
		cells := []string{name, quantity(r.c), quantity(r.g), fmt.Sprintf("%.2f", r.ratio)}
		if tab.solo {
			cells, extremes = []string{name, quantity(r.g)}, number(r.lo)+"–"+quantity(r.hi)
		} else if zero := number(0); number(r.c) == zero || number(r.g) == zero {
			cells[3], extremes = "", "" // the few repetitions that counted anything would give an arbitrary ratio
		}
		if r.lo == r.hi {
			extremes = ""
		}
		rows = append(rows, append(cells, extremes)[:len(header)])
	}
	return report.Table(header, rows)
}

var versionNumber = regexp.MustCompile(`\d+\.\d+[\w.-]*`)

// version returns the first version number that the command prints, or the empty string.
func version(argv ...string) string {
	out, _ := exec.Command(argv[0], argv[1:]...).Output() // dpkg-query fails if one of several names is unknown
	return versionNumber.FindString(string(out))
}

// upstreamVersions names the C daemon, and the packaged libraries unless the environment selects others.
func upstreamVersions() string {
	text := "Upstream corosync " + version(netns.CDaemon().Path, "-v")
	if os.Getenv("LD_LIBRARY_PATH") != "" || os.Getenv("COROSYNC_C_DAEMON") != "" {
		return text
	}
	for _, library := range []string{"libknet", "libqb"} {
		if v := version("dpkg-query", "-W", "-f", "${Version} ", library+"1*"); v != "" {
			text += ", " + library + " " + v
		}
	}
	return text
}

// diskDescription names the file system that holds the durable state.
func diskDescription() string {
	out, err := exec.Command("findmnt", "-fno", "FSTYPE", "-T", diskDir).Output()
	if err != nil {
		return "File system unknown"
	}
	return "File system " + strings.TrimSpace(string(out))
}

func TestMarkdown(t *testing.T) {
	compared := table{prefix: "knet, "}
	compared.throughput(load{name: "knet, 8 kB", bytes: 8000}, []float64{1000, 1000, 1000}, []float64{2000, 3000, 5000})
	compared.add(controlRow, "MB/s", []float64{8}, []float64{8}, []float64{1}, 0)
	compared.latency(load{name: "knet, latency"}, "p50", []float64{40}, []float64{20})
	compared.throughput(load{name: "1 MB", bytes: 1e6}, []float64{0, 0, 1}, []float64{20, 20, 20})
	solo := table{solo: true}
	solo.addSolo("pause", "ms", []float64{3, 12, 5})
	for want, tab := range map[string]table{
		"|  | C | Go | ratio | range |\n|---|--:|--:|--:|--:|\n| 8 kB | 8.00 MB/s | 24.0 MB/s | 3.00 | 2.00–5.00 |\n" +
			"| latency, p50 | 40.0 µs | 20.0 µs | 2.00 |  |\n| 1 MB | 0.00 MB/s | 20.0 MB/s |  |  |\n": compared,
		"|  | Go | range |\n|---|--:|--:|\n| pause | 5.00 ms | 3.00–12.0 ms |\n": solo,
	} {
		if got := tab.markdown(); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}

func TestPublish(t *testing.T) {
	const before = "<!-- begin TestPublish -->\nold\n<!-- end TestPublish -->\n"
	published := func(tab table, rows string) string {
		s := settings{page: filepath.Join(t.TempDir(), "page.md"), rows: regexp.MustCompile(rows)}
		if err := os.WriteFile(s.page, []byte(before), 0o644); err != nil {
			t.Fatal(err)
		}
		tab.publish(t, s)
		data, err := os.ReadFile(s.page)
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	tab := table{peer: "Peer 1.2"}
	tab.add("writes", "op/s", []float64{1000}, []float64{2000}, []float64{2}, 0)
	page := published(tab, "")
	for _, want := range []string{"| writes | 1000 op/s | 2000 op/s | 2.00 |\n", "make bench TABLES=TestPublish`", " GiB, Linux ", "Peer 1.2."} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	if page := published(tab, "writes"); page != before {
		t.Errorf("a run with a row filter has changed the page:\n%s", page)
	}
	tab.incomplete = true
	if page := published(tab, ""); page != before {
		t.Errorf("an incomplete table has changed the page:\n%s", page)
	}
}

// A missing section would otherwise be noticed only at the end of a measurement.
func TestPageSections(t *testing.T) {
	want := []string{"TestEtcd", "TestFailures", "TestIdle", "TestJoin", "TestKVGrowth", "TestLargeRings", "TestLibraries/C", "TestLibraries/Go",
		"TestLiveUpgrade", "TestProtocols", "TestReleasedServices", "TestSafeLatency", "TestSlowDisk", "TestHungDisk", "TestCatchUp",
		"TestDelayRequests", "TestDelayThroughput", "TestDelayLoad", "TestDelayDurable", "TestDelayPacemaker", "TestDelayLocks",
		"TestLargeClusters", "TestLossWithDelay", "TestBulk/100", "TestBulk/1000", "TestBulkPacemaker", summarySection}
	for _, c := range comparisons {
		want = append(want, "TestBesideC/"+c.table)
	}
	slices.Sort(want)
	page, err := os.ReadFile("../../docs/performance.md")
	if err != nil {
		t.Fatal(err)
	}
	if got := slices.Sorted(slices.Values(report.Sections(string(page)))); !slices.Equal(got, want) {
		t.Errorf("the page has the sections\n%q, want\n%q", got, want)
	}
}
