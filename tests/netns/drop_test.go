//go:build cluster

package netns

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"time"
)

// closedPortDatagrams returns the number of UDP datagrams that passed the node's input filter and found no socket.
func closedPortDatagrams(n *Node) (sum int) {
	counters := n.Exec("cat", "/proc/net/snmp", "/proc/net/snmp6")
	for _, m := range regexp.MustCompile(`(?m)^(?:Udp: \d+|Udp6NoPorts)\s+(\d+)`).FindAllStringSubmatch(counters, -1) {
		count, _ := strconv.Atoi(m[1])
		sum += count
	}
	return sum
}

func TestDropInbound(t *testing.T) {
	t.Parallel()
	const sent = 400
	c := New(t, Options{Nodes: 3, Daemon: GoDaemon(t)})
	n := c.Node(1)
	v4, v6 := n.IP(0), nodeIP6(0, 1).String()
	send := func(from int, to string, count int) {
		c.Node(from).Exec("bash", "-ec", fmt.Sprintf("for i in {1..%d}; do echo >/dev/udp/%s/9; done", count, to))
	}
	await := func(total int) {
		c.Eventually(10*time.Second, func() error {
			if got := closedPortDatagrams(n); got < total {
				return fmt.Errorf("%d datagrams arrived, want %d", got, total)
			}
			return nil
		})
	}
	// Resolve neighbours first: the queue of an unresolved one is short.
	for _, to := range []string{v4, v6} {
		send(2, to, 1)
		send(3, to, 1)
	}
	await(4)
	node2 := []DropRule{{From: c.Node(2).IP(0), Percent: 100}, {From: nodeIP6(0, 2).String(), Percent: 100}}
	for _, tc := range []struct {
		rules    []DropRule
		from     int
		to       string
		min, max int
	}{
		{node2, 2, v4, 0, 0},
		{node2, 2, v6, 0, 0},
		{node2, 3, v4, sent, sent},
		{node2, 3, v6, sent, sent},
		{[]DropRule{{Percent: 100}}, 3, v4, 0, 0},
		{[]DropRule{{Percent: 100}}, 1, v4, sent, sent}, // loopback
		{nil, 2, v4, sent, sent},
		{[]DropRule{{Percent: 25}}, 2, v4, 240, 360}, // seven standard deviations
	} {
		n.DropInbound(tc.rules...)
		before := closedPortDatagrams(n)
		send(tc.from, tc.to, sent)
		await(before + tc.min)
		if got := closedPortDatagrams(n) - before; got > tc.max {
			t.Errorf("%+v: %d datagrams from node %d arrived at %s, want at most %d", tc.rules, got, tc.from, tc.to, tc.max)
		}
	}
}
