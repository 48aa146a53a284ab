package main

import (
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

const (
	nodes       = 3
	links       = 2
	sendFor     = 4 * time.Second
	cutAfter    = 1500 * time.Millisecond // of that
	loser       = 2                       // the node that loses a cable
	victim      = 3                       // the node whose power is cut
	waitForm    = 30 * time.Second
	waitDeliver = 30 * time.Second
)

func main() {
	member := flag.Bool("member", false, "run as a group member (internal)")
	bin := flag.String("bin", "build", "directory of the daemon and the tools")
	single := flag.Bool("single", false, "one node without namespaces")
	cluster := flag.Bool("cluster", false, "fail where namespaces are unavailable, instead of running one node")
	flag.Parse()
	if *member {
		os.Exit(runMember(flag.Args()))
	}
	dir, err := filepath.Abs(*bin)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if *single && *cluster {
		fmt.Fprintln(os.Stderr, "demo: -single and -cluster are mutually exclusive")
		os.Exit(2)
	}
	if *single {
		os.Exit(runSingle())
	}
	os.Exit(netns.Stage(func() int {
		if ok, why := netns.Supported(); !ok {
			if *cluster {
				fmt.Fprintln(os.Stderr, "demo: cannot run a cluster:", why)
				return 1
			}
			fmt.Printf("Namespaces are unavailable (%s): running one node on the loopback interface instead of three.\n\n", why)
			return runSingle()
		}
		return onStage(func(s *stage) { runCluster(s, dir) })
	}))
}

// runCluster is the demonstration. Failures end it through the stage.
func runCluster(s *stage, bin string) {
	self, err := os.Executable()
	if err != nil {
		s.Fatal(err)
	}
	opt := netns.Options{
		Nodes: nodes, Links: links, Transport: netns.Knet,
		Totem:  []netns.KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}},
		Daemon: netns.Daemon{Name: "corosync-go", Path: filepath.Join(bin, "corosync")}, Tools: bin,
	}
	s.title("Three nodes in separate network, mount and PID namespaces, with two encrypted links each:")
	s.text(opt.Conf())
	c := netns.New(s, opt)
	key := make([]byte, 256) // corosync-keygen makes it for a real cluster
	if _, err := rand.Read(key); err != nil {
		s.Fatal(err)
	}
	for _, n := range c.Nodes {
		if err := os.WriteFile(filepath.Join(n.Dir(), "etc", "authkey"), key, 0o400); err != nil {
			s.Fatal(err)
		}
	}
	s.title("Start the daemons")
	began := time.Now()
	c.UpAndFormed(waitForm)
	c.WaitQuorate(waitForm, true)
	s.line("all nodes formed a quorate ring after %v", since(began))
	s.text(c.Node(1).Exec(filepath.Join(bin, "corosync-quorumtool"), "-s"))

	s.title("A client on every node joins a process group, and all send for %v", sendFor)
	members := make([]*netns.Proc, 0, nodes)
	for _, n := range c.Nodes {
		members = append(members, n.Spawn("member", self, "-member", fmt.Sprint(nodes), sendFor.String()))
	}
	for _, m := range members {
		s.await(m, "complete", waitForm)
	}
	time.Sleep(cutAfter)
	s.title("Meanwhile, take down the first link of node %d", loser)
	c.SetLink(0, loser, false)
	order := make([]string, nodes)
	for i, m := range members {
		order[i] = s.await(m, "order ", waitDeliver)
		s.line("node %d: %s", i+1, order[i])
	}
	for _, o := range order[1:] {
		if o != order[0] {
			s.Fatal("the nodes delivered the messages in different orders")
		}
	}
	for i, m := range members {
		s.line("node %d: longest pause %s", i+1, s.await(m, "pause ", waitDeliver))
		if strings.Contains(m.Output(), "left ") {
			s.Fatalf("node %d saw a membership change", i+1)
		}
	}
	s.line("all nodes delivered all messages in the same total order, with no membership change")
	s.text(c.Node(1).Exec(filepath.Join(bin, "corosync-cfgtool"), "-s"))
	c.SetLink(0, loser, true)

	s.title("Power off node %d", victim)
	began = time.Now()
	c.Node(victim).PowerOff()
	for i, m := range members {
		if i+1 == victim {
			continue
		}
		left := s.await(m, "left ", waitForm)
		s.line("node %d: %s after %v", i+1, left, since(began))
	}
	s.text(c.Node(1).Exec(filepath.Join(bin, "corosync-quorumtool"), "-s"))

	s.title("Restart node %d", victim)
	began = time.Now()
	c.Start(victim)
	c.WaitRing(waitForm)
	c.WaitQuorate(waitForm, true)
	s.line("all nodes are back in a quorate ring after %v", since(began))
	s.text(c.Node(victim).Exec(filepath.Join(bin, "corosync-cfgtool"), "-n"))

	s.title("Shut down the nodes cleanly")
	for _, n := range c.Nodes {
		n.Stop()
		s.line("node %d has left", n.ID)
	}
}

func since(t time.Time) time.Duration { return time.Since(t).Round(time.Millisecond) }

func indent(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n    ")
}
