//go:build linux

package labcmd

import (
	"strings"
	"testing"
)

// faultsAfter describes the network after commands, of which the first is up, or returns the first error.
func faultsAfter(commands string) string {
	var w network
	var p plan
	for line := range strings.SplitSeq(commands, ";") {
		_, r, err := parse(strings.Fields(line))
		if err == nil && r.Command == "up" {
			p = r.Up
			w, err = p.network()
		} else if err == nil {
			w, err = w.shape(r, &p)
		}
		if err != nil {
			return err.Error()
		}
	}
	return strings.Join(w.lines(), "; ")
}

func TestShaping(t *testing.T) {
	for _, c := range [][2]string{
		{"up --delay 500us --delay 20ms@3", "0.5 ms one-way delay between all nodes; 20 ms one-way delay to and from node 3"},
		{"up --delay 1ms@1,2/3; delay 5ms 3/2,1", "5 ms one-way delay between sites 1 2 / 3"},
		{"up --delay 1ms@2,3; delay 0 3", "1 ms one-way delay to and from node 2"},
		{"up --delay 1ms@1/2 --delay 1ms@3 --loss 0.5%; delay 0", "0.5% inbound packet loss on nodes: 1 2 3"},
		{"up --loss 1%@1/2; loss 1%; loss 0 2", "1% packet loss between sites 1 / 2; 1% inbound packet loss on nodes: 1 3"},
		{"up; delay --link 0 1ms; delay --link 1 2ms; delay 0 --link 0", "2 ms one-way delay between all nodes on link 1"},
		{"up; loss 1% 1; loss --link 1 1% 2", "1% inbound packet loss on nodes: 1; 1% inbound packet loss on link 1 on nodes: 2"},
		{"up --delay 1ms@4", "up: --delay: unknown node 4: valid nodes are 1 to 3"},
		{"up; delay", "delay: specify the one-way delay, such as 5ms"},
		{"up; delay 5", `delay: invalid delay "5": want 0 to 60s with a unit, such as 0.5ms`},
		{"up; delay 5ms 1,2/2", "node 2 is listed twice"},
		{"up; delay 5ms 1/2 3", "delay: specify either nodes or one list of sites, such as 1,2/3"},
		{"up; delay 5ms --link 2", "unknown link 2: valid links are 0 to 1"},
	} {
		if got := faultsAfter(c[0]); got != c[1] {
			t.Errorf("%s: %q, want %q", c[0], got, c[1])
		}
	}
}
