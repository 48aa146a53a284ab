//go:build timing

package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// TestProtocols measures our client library over both protocols on one node of our daemon, in turn, and prints medians. The
// faster one is to be the default.
func TestProtocols(t *testing.T) {
	s := messagingSettings(t)
	libs, prog := netns.BuildLibraries(t), loadProgram(t)
	c := netns.New(t, netns.Options{Daemon: netns.GoDaemon(t), System: []netns.KV{{Key: "sched_rr", Value: s.sched}}})
	c.UpAndFormed(20 * time.Second)
	protocols := []string{"qb", "coroipc"}
	tab := table{heads: [2]string{"coroipc", "libqb"}}
	for _, row := range []struct {
		name, mode string
		bytes      int
	}{
		{"64 B", "flood", 64}, {"8 kB", "flood", 8000}, {"1 MB", "flood", 1000000},
		{"latency", "latency", 64}, {"request and reply", "request", 0},
	} {
		if !s.rows.MatchString(row.name) {
			continue
		}
		var results [2][]result
		for range s.reps {
			for i, p := range protocols {
				argv := []string{"env", "LD_LIBRARY_PATH=" + libs, "COROSYNC_IPC=" + p, prog, row.mode, fmt.Sprint(row.bytes), fmt.Sprintf("%.3f", s.length.Seconds())}
				out, err := c.Node(1).TryTimeout(s.length+30*time.Second, "", argv...)
				if err != nil {
					t.Fatalf("%s over %s: %v\n%s", row.name, p, err, out)
				}
				r, err := parseResult(out)
				if err != nil {
					t.Fatal(err)
				}
				if row.mode == "flood" {
					if r["received"] != r["sent"] {
						t.Errorf("%s over %s: sent %.0f, received %.0f", row.name, p, r["sent"], r["received"])
					}
					r["rate"] = r["own"] / r["seconds"]
				}
				results[i] = append(results[i], r)
			}
		}
		// The reference is coroipc, so a ratio above 1 favours the default.
		l := load{name: row.name, bytes: row.bytes}
		if row.mode == "flood" {
			tab.throughput(l, rates(results[1]), rates(results[0]))
			continue
		}
		for _, q := range []string{"p50", "p99"} {
			tab.latency(l, q, values(results[1], q), values(results[0], q))
		}
	}
	tab.report(t, s)
}
