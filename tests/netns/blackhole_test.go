//go:build timing

package netns

import (
	"fmt"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// The network stops carrying large packets for a moment, as while a route changes. The token is small, and still comes round. The
// others must not lose the node sooner than C does, nor within a second.
func TestLargePacketsStopForAMoment(t *testing.T) {
	harness.Admit(t)
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(table, "TRANSPORT\tNO LARGE PACKETS FOR\tC\tOURS")
	for _, transport := range []string{UDPU, Knet} {
		var clusters []*Cluster
		for _, d := range []Daemon{CDaemon(), GoDaemon(t)} {
			c := New(t, Options{Nodes: 3, TokenMS: -1, Transport: transport, Daemon: d})
			c.UpAndFormed(patience)
			c.RecordAll(Load{Rate: 50, Size: "1000", Again: true})
			c.WaitGroup(patience)
			clusters = append(clusters, c)
		}
		for _, d := range []time.Duration{200 * time.Millisecond, 500 * time.Millisecond, 900 * time.Millisecond, 2 * time.Second} {
			word := [2]string{"kept", "kept"}
			for i, c := range clusters {
				before := timesLost(c)
				c.Node(2).Filter("meta l4proto udp meta length > 700")
				time.Sleep(d)
				c.Node(2).Filter()
				c.WaitRing(patience)
				c.WaitGroup(patience)
				if timesLost(c) != before {
					word[i] = "lost"
				}
			}
			fmt.Fprintf(table, "%v\t%v\t%s\t%s\n", transport, d, word[0], word[1])
			if word[1] == "lost" && (word[0] == "kept" || d < time.Second) {
				t.Errorf("%v, no large packets for %v: the node was lost, C has %s it", transport, d, word[0])
			}
		}
		for _, c := range clusters {
			for _, n := range c.Nodes {
				n.Kill()
			}
		}
	}
	table.Flush()
	t.Logf("\n%s", out.String())
}
