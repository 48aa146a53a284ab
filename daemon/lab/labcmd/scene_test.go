//go:build linux

package labcmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// sees makes a view: "1.a 1 2 3 +" is a quorate ring.
func sees(text string) *view {
	f := strings.Fields(text)
	v := &view{Ring: f[0], Quorate: f[len(f)-1] == "+"}
	for _, w := range f[1:] {
		if w != "+" {
			v.Members = append(v.Members, int(w[0]-'0'))
		}
	}
	return v
}

func TestRings(t *testing.T) {
	apart := network{}.add(fault.Fault{Kind: fault.Cut, Node: 2, Peer: 1, Link: -1})
	for _, x := range []struct {
		name    string
		views   map[int]*view
		network network
		why     string // begins so
		minor   bool
		summary string
	}{
		{name: "whole", views: map[int]*view{1: sees("1.a 1 2 3 +"), 2: sees("1.a 1 2 3 +"), 3: sees("1.a 1 2 3 +")}, summary: "3 of 3 nodes, quorate"},
		{name: "one is dead and nobody knows", views: map[int]*view{1: sees("1.a 1 2 3 +"), 2: sees("1.a 1 2 3 +")}, why: "node 1 still sees node 3"},
		{name: "one knows", views: map[int]*view{1: sees("1.e 1 2 +"), 2: sees("1.a 1 2 3 +")}, why: "node 1 sees 1 2, node 2 sees 1 2 3"},
		{name: "all know", views: map[int]*view{1: sees("1.e 1 2 +"), 2: sees("1.e 1 2 +")}, summary: "2 of 3 nodes, quorate"},
		{name: "silent", views: map[int]*view{1: sees("1.e 1 2 +"), 2: sees("1.e 1 2 +"), 3: nil}, why: "the daemon of node 3 has no ring yet"},
		{name: "alone", views: map[int]*view{1: sees("1.e 1 2 +"), 2: sees("1.e 1 2 +"), 3: sees("3.e 3")}, why: "nodes 1 2 and 3 have not merged"},
		{name: "deaf", network: apart, views: map[int]*view{1: sees("1.a 1 2 3 +"), 2: sees("1.a 1 2 3 +"), 3: sees("1.a 1 2 3 +")},
			why: "node 1 still sees node 2, which it cannot reach"},
		{name: "deaf, settled", network: apart, views: map[int]*view{1: sees("1.e 1 3 +"), 2: sees("2.e 2"), 3: sees("1.e 1 3 +")}, summary: "1 3 quorate / 2 not quorate"},
		{name: "deaf, all alone", network: apart, views: map[int]*view{1: sees("1.e 1"), 2: sees("2.e 2"), 3: sees("3.e 3")}, why: "nodes 1 and 3 have not"},
		{name: "votes", views: map[int]*view{1: sees("1.e 1 2"), 2: sees("1.e 1 2")}, why: "node 1 has not counted", minor: true, summary: "2 of 3 nodes, not quorate"},
		{name: "quorum", views: map[int]*view{1: sees("1.e 1 2"), 2: sees("1.e 1 2 +")}, why: "nodes 1 and 2 disagree on quorum"},
		{name: "none", summary: "no node is running"},
	} {
		s := scene{nodes: 3, links: 2, views: x.views, network: x.network}
		rings, why, minor := s.rings()
		if !strings.HasPrefix(why, x.why) || (why == "") != (x.why == "") || minor != x.minor {
			t.Errorf("%s: %q, minor %v; want %q", x.name, why, minor, x.why)
		}
		if got := s.summary(rings); x.summary != "" && got != x.summary {
			t.Errorf("%s: %q, want %q", x.name, got, x.summary)
		}
	}
}

func TestChange(t *testing.T) {
	whole, two := [][]int{{1, 2, 3}}, [][]int{{1, 2}}
	for _, x := range []struct {
		before, after [][]int
		want          string
	}{
		{nil, whole, "ring formed after 0.21 s"},
		{whole, whole, "membership unchanged"},
		{whole, two, "node 3 left after 0.21 s"},
		{[][]int{{1, 2, 3}, {1, 2, 3}}, two, "node 3 left after 0.21 s"},
		{whole, [][]int{{1}}, "nodes 2 3 left after 0.21 s"},
		{two, whole, "node 3 joined after 0.21 s"},
		{whole, [][]int{{1, 2}, {3}}, "cluster partitioned after 0.21 s"},
		{[][]int{{1, 2}, {3}}, whole, "all partitions merged after 0.21 s"},
		{[][]int{{1}, {2}, {3}}, [][]int{{1, 2}, {3}}, "some partitions merged after 0.21 s"},
		{[][]int{{1, 2}, {3}}, [][]int{{1}, {2, 3}}, "membership changed after 0.21 s"},
		{whole, nil, "the last node left after 0.21 s"},
	} {
		if got := change(x.before, x.after, 210*time.Millisecond); got != x.want {
			t.Errorf("%v to %v: %q, want %q", x.before, x.after, got, x.want)
		}
	}
}

func TestNetwork(t *testing.T) {
	var w network
	both := func(a, b, link int) {
		w = w.add(fault.Fault{Kind: fault.Cut, Node: a, Peer: b, Link: link}).add(fault.Fault{Kind: fault.Cut, Node: b, Peer: a, Link: link})
	}
	both(1, 2, 0)
	both(1, 2, 0) // again
	w = w.add(fault.Fault{Kind: fault.Cut, Node: 1, Peer: 3, Link: -1})
	w = w.add(fault.Fault{Kind: fault.Disconnect, Node: 4, Link: 1})
	for _, n := range []int{2, 3} {
		w = w.add(fault.Fault{Kind: fault.Loss, Direction: fault.Inbound, Node: n, Link: -1, Percent: 10})
	}
	want := "traffic between nodes 1 and 2 is blocked on link 0\nnode 3 receives no traffic from node 1\nnode 4 is disconnected on link 1\n" +
		"10% inbound packet loss on nodes: 2 3"
	if got := strings.Join(w.lines(), "\n"); got != want {
		t.Errorf("%s\nwant:\n%s", got, want)
	}
	for _, x := range []struct {
		link, a, b int
		connected  bool
	}{{0, 1, 2, false}, {1, 1, 2, true}, {0, 1, 3, false}, {1, 3, 1, false}, {0, 4, 1, true}, {1, 4, 1, false}, {0, 2, 3, true}} {
		if got := w.connected(x.link, x.a, x.b); got != x.connected {
			t.Errorf("link %d from %d to %d: %v", x.link, x.a, x.b, got)
		}
	}
	address := func(node, link int) string { return string([]byte{'a' + byte(node), '0' + byte(link)}) }
	if got := fmt.Sprint(w.filter(3, 2, address)); got != "[{b0 100} {b1 100}]" {
		t.Error(got)
	}
	w = w.add(fault.Fault{Kind: fault.Loss, Direction: fault.Inbound, Node: 2, Link: -1}).add(fault.Fault{Kind: fault.Loss, Direction: fault.Inbound, Node: 3, Link: -1})
	if w = w.add(fault.Fault{Kind: fault.Partition, Groups: [][]int{{1}, {2, 3, 4}}}); w.connected(1, 1, 2) || !w.connected(1, 2, 3) || len(w) != 5 {
		t.Error(w)
	}
}

func TestParse(t *testing.T) {
	for line, want := range map[string]string{
		"":                             "help requested",
		"frob":                         `unknown command "frob"; valid commands: up status`,
		"up -n 5 --name x":             "",
		"up 5":                         "use -n to set the number of nodes",
		"up -n 0":                      "-n must be 1 to 64",
		"up --transport tcp":           `unknown transport "tcp"; valid transports: knet udpu udp`,
		"up --transport udp":           "",
		"up --links 2 --transport udp": "udp supports one link",
		"up --mix go,rust":             `unknown implementation "rust"; --mix accepts: go c`,
		"cut 1 2 --link 0":             "",
		"cut n1 n2":                    "",
		"cut 1 1":                      "node 1 is listed twice",
		"cut 1 2 --foo":                "unknown option -foo; valid options: -link -name -one-way",
		"cut 1 2 3":                    "specify two nodes",
		"cut --one-way 1":              "specify two nodes",
		"cut one two":                  `invalid node "one"`,
		"partition 1,2/3":              "",
		"partition 1,2 3":              "specify the partitions, such as 1,2/3",
		"loss":                         "specify the loss rate",
		"loss NaN":                     "invalid loss rate",
		"loss 10% 1 2":                 "",
		"run 1 ls -l --name":           "",
		"run 1":                        "missing command",
		"shell":                        "specify one node",
		"kill":                         "missing node",
		"status 1":                     "applies to the whole cluster",
	} {
		_, r, err := parse(strings.Fields(line))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
		if strings.HasPrefix(line, "run 1 ls") && strings.Join(r.Argv, " ") != "ls -l --name" {
			t.Errorf("%q: runs %q", line, r.Argv)
		}
	}
}
