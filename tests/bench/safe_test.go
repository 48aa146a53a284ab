//go:build timing

package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// TestSafeLatency measures the latency of agreed and safe messages in turn, on one cluster of our daemon.
func TestSafeLatency(t *testing.T) {
	const slowest = 2.5 // times the median latency of agreed messages
	s := messagingSettings(t)
	prog := loadProgram(t)
	tab := table{heads: [2]string{"agreed", "safe"}}
	for _, row := range []struct {
		nodes int
		net   network
	}{{3, network{name: "udpu"}}, {3, knetNetworks[1]}, {5, knetNetworks[1]}} {
		l := load{name: fmt.Sprintf("%d nodes, %s", row.nodes, row.net.name), target: 1 / slowest}
		if !s.rows.MatchString(l.name) {
			continue
		}
		tab.subtest(t, l.name, func(t *testing.T) {
			c := netns.New(t, row.net.options(s, row.nodes, netns.GoDaemon(t)))
			c.UpAndFormed(formTimeout)
			var results [2][]result
			for range s.reps {
				for i, mode := range []string{"latency", "safe"} {
					out, err := c.Node(1).TryTimeout(s.length+30*time.Second, "", prog, mode, "64", fmt.Sprintf("%.3f", s.length.Seconds()))
					if err != nil {
						t.Fatalf("%s: %v\n%s", mode, err, out)
					}
					r, err := parseResult(out)
					if err != nil {
						t.Fatal(err)
					}
					results[i] = append(results[i], r)
				}
			}
			tab.latency(l, "p50", values(results[0], "p50"), values(results[1], "p50"))
		})
	}
	tab.report(t, s)
}
