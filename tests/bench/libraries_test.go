//go:build timing

package bench

import (
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// firstCalls is how many fresh processes make a first call with each of the libraries.
const firstCalls = 20

// firstCall is that row's name.
const firstCall = "first call"

// firstCallLimit is the most that it may take on each daemon, as a multiple of the time with Debian's libraries. The C
// daemon takes longer to accept a connection, so the library's share is smaller.
var firstCallLimit = map[string]float64{"Go": 2, "C": 1.1}

// libraryRow is one kind of measurement of the libraries.
type libraryRow struct {
	name, unit string
	key        string // of the program's output; empty for a rate
	argv       func(s settings) []string
	scale      float64
	less       bool // is better
	target     float64
	reps       int // if not the settings'
}

func seconds(s settings) string { return fmt.Sprintf("%.3f", s.length.Seconds()) }

func flood(bytes int) libraryRow {
	r := libraryRow{name: fmt.Sprintf("cpg, %d B", bytes), unit: "msg/s", scale: 1, target: 1,
		argv: func(s settings) []string { return []string{"cpgload", "flood", fmt.Sprint(bytes), seconds(s)} }}
	if bytes >= 8000 {
		r.unit, r.scale = "MB/s", float64(bytes)/1e6
	}
	return r
}

func inFlight(key string) libraryRow {
	return libraryRow{name: "cpg, latency, " + key, unit: "us", key: key, scale: 1, less: true, target: 1,
		argv: func(s settings) []string { return []string{"cpgload", "latency", "64", seconds(s)} }}
}

func occupied(name, mode, key, unit string, scale float64) libraryRow {
	return libraryRow{name: "idle client, " + name, unit: unit, key: key, scale: scale, less: true, reps: 3,
		argv: func(settings) []string { return []string{"libload", mode} }}
}

var libraryRows = []libraryRow{
	flood(64), flood(1000), flood(8000), flood(60000), flood(1000000),
	inFlight("p50"), inFlight("p99"), inFlight("call"),
	{name: "cmap_get, p50", unit: "us", key: "p50", scale: 1, less: true,
		argv: func(s settings) []string { return []string{"libload", "get", seconds(s)} }},
	{name: firstCall, unit: "us", key: "first", scale: 1, less: true, reps: firstCalls,
		argv: func(settings) []string { return []string{"libload", "first"} }},
	occupied("resident memory", "idle", "rss", "MiB", 1.0/1024),
	occupied("anonymous memory", "idle", "anon", "MiB", 1.0/1024),
	occupied("threads", "idle", "threads", "", 1),
	occupied("resident memory after mlockall", "locked", "rss", "MiB", 1.0/1024),
	occupied("VmLck after mlockall", "locked", "locked", "MiB", 1.0/1024),
}

// TestLibraries measures one and the same program with Debian's libraries and with ours, in turn, on a daemon of each kind.
func TestLibraries(t *testing.T) {
	s := messagingSettings(t)
	dir := netns.BuildLibraries(t)
	progs := map[string]string{"cpgload": loadProgram(t)}
	src, err := filepath.Abs("testdata/libload.c")
	if err != nil {
		t.Fatal(err)
	}
	progs["libload"] = netns.BuildC(t, src, "cpg", "cmap", "quorum", "cfg")
	for _, d := range []struct {
		name   string
		daemon func() netns.Daemon
	}{{"Go", func() netns.Daemon { return netns.GoDaemon(t) }}, {"C", netns.CDaemon}} {
		t.Run(d.name, func(t *testing.T) {
			if d.name == "C" {
				netns.Need(t, "corosync-quorumtool")
			}
			c := netns.New(t, netns.Options{Nodes: 1, Daemon: d.daemon(), System: []netns.KV{{Key: "sched_rr", Value: s.sched}}})
			c.Start()
			c.WaitRing(formTimeout)
			c.WaitQuorate(formTimeout, true)
			tab := table{heads: [2]string{"upstream", "corosync-go"}, peer: upstreamVersions()}
			runs := map[string][3][]result{}
			for _, r := range libraryRows {
				if r.argv(s)[1] == "locked" && !canLockMemory(c.Node(1), progs["libload"]) {
					t.Logf("skipping %q: mlockall needs CAP_IPC_LOCK", r.name)
				} else if s.rows.MatchString(r.name) {
					key := fmt.Sprint(r.argv(s))
					if _, done := runs[key]; !done {
						runs[key] = alternate(t, c, r, s, progs, dir)
					}
					tab.compareLibraries(t, r, runs[key])
				}
			}
			for _, r := range tab.rows {
				if r.name == firstCall && 1/r.ratio > firstCallLimit[d.name] {
					t.Errorf("%s: %.2f times as long as with Debian's libraries, want at most %v", r.name, 1/r.ratio, firstCallLimit[d.name])
				}
			}
			tab.report(t, s)
		})
	}
}

// canLockMemory reports whether a client on the node may lock its memory without a limit.
func canLockMemory(n *netns.Node, libload string) bool {
	_, err := n.Try("prlimit", "--memlock=0", libload, "locked")
	return err == nil
}

// alternate runs the row's program with Debian's libraries, ours, and Debian's again, repeatedly.
func alternate(t *testing.T, c *netns.Cluster, r libraryRow, s settings, progs map[string]string, dir string) (runs [3][]result) {
	t.Helper()
	argv := r.argv(s)
	argv[0] = progs[argv[0]]
	reps := s.reps
	if r.reps > 0 {
		reps = r.reps
	}
	for range reps {
		for i, libraries := range []string{"", dir, ""} {
			argv := argv
			if libraries != "" {
				argv = append([]string{"env", "LD_LIBRARY_PATH=" + libraries}, argv...)
			}
			if s.realtime {
				argv = append([]string{"chrt", "-r", "1"}, argv...)
			}
			out, err := c.Node(1).TryTimeout(s.length+30*time.Second, "", argv...)
			if err != nil {
				t.Fatalf("%s: %v: %s", strings.Join(argv, " "), err, out)
			}
			got, err := parseResult(out)
			if err != nil {
				t.Fatal(err)
			}
			if r.key == "" {
				if got["received"] != got["sent"] {
					t.Fatalf("%s: sent %.0f, received %.0f", strings.Join(argv, " "), got["sent"], got["received"])
				}
				got[r.key] = got["own"] / got["seconds"]
			}
			runs[i] = append(runs[i], got)
		}
	}
	return runs
}

// compareLibraries compares each run of our libraries with the geometric mean of its neighbours, and these with each other.
func (tab *table) compareLibraries(t *testing.T, r libraryRow, runs [3][]result) {
	var v [3][]float64
	for i := range runs {
		for _, got := range runs[i] {
			v[i] = append(v[i], got[r.key]*r.scale)
		}
	}
	reps := len(v[1])
	debian := make([]float64, reps)
	for i := range debian {
		debian[i] = math.Sqrt(v[0][i] * v[2][i])
	}
	q, control := ratios(v[1], debian), ratios(v[2], v[0])
	if r.less {
		q, control = ratios(debian, v[1]), ratios(v[0], v[2])
	}
	tab.add(r.name, r.unit, debian, v[1], q, r.target)
	tab.add(controlRow, r.unit, v[0], v[2], control, 0)
	if r.key == "first" {
		t.Logf("first call, %d fresh processes: Debian's %v us, ours %v us", reps, v[0], v[1])
	}
}
