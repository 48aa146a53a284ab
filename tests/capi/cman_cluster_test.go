//go:build cluster || system

package capi

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

const cmanPatience = time.Minute

// cmanCluster is a cluster on two links whose daemons read cluster.conf.
type cmanCluster struct {
	*netns.Cluster
	t         *testing.T
	libraries string
	program   string // testdata/cman.c, compiled at its first use
}

// newCmanCluster starts no daemon. elements follow the clusternodes element.
func newCmanCluster(t *testing.T, nodes int, elements string) *cmanCluster {
	t.Helper()
	daemon := netns.GoDaemon(t)
	daemon.Args = []string{"COROSYNC_DEFAULT_CONFIG_IFACE=xmlconfig", daemon.Path, "-f", "-c", "/etc/corosync/cluster.conf"}
	daemon.Path = "/usr/bin/env"
	c := &cmanCluster{t: t, libraries: needLibraries(t)}
	c.Cluster = netns.New(t, netns.Options{Nodes: nodes, Links: 2, Transport: netns.Knet, Daemon: daemon})
	c.configure(7, elements)
	return c
}

func (c *cmanCluster) configure(version int, elements string) {
	c.t.Helper()
	var b strings.Builder
	fmt.Fprintf(&b, "<?xml version=\"1.0\"?>\n<cluster name=\"alpha\" config_version=\"%d\">\n<clusternodes>\n", version)
	for _, n := range c.Nodes {
		fmt.Fprintf(&b, "<clusternode name=%q nodeid=\"%d\"><altname name=%q/></clusternode>\n", n.IP(0), n.ID, n.IP(1))
	}
	fmt.Fprintf(&b, "</clusternodes>\n%s\n<system sched_rr=\"no\"/>\n", elements)
	b.WriteString("<logging to_syslog=\"no\" to_logfile=\"yes\" logfile=\"/var/log/corosync/corosync.log\"/>\n</cluster>\n")
	for _, n := range c.Nodes {
		if err := os.WriteFile(filepath.Join(n.Dir(), "etc/cluster.conf"), []byte(b.String()), 0o600); err != nil {
			c.t.Fatal(err)
		}
	}
}

// withAddresses replaces @1 with the first address of node 1, @1b with its second, and so on.
func (c *cmanCluster) withAddresses(text string) string {
	for _, n := range c.Nodes {
		text = strings.NewReplacer(fmt.Sprintf("@%db", n.ID), n.IP(1), fmt.Sprintf("@%d", n.ID), n.IP(0)).Replace(text)
	}
	return text
}

// cmanClient is a running testdata/cman.c.
type cmanClient struct {
	c    *cmanCluster
	node *netns.Node
	in   io.Writer
	out  chan string
	// state is the last STATECHANGE event. The tests subscribe while the node is quorate.
	state string
}

// client starts a client on a node, and lets it open a handle with the command init or admin, unless open is empty.
func (c *cmanCluster) client(id int, open string) *cmanClient {
	c.t.Helper()
	if c.program == "" {
		c.program = filepath.Join(c.t.TempDir(), "cman")
		if out, err := exec.CommandContext(c.t.Context(), "gcc", "-Wall", "-Werror", "-pthread", "-I../../include", "-o", c.program,
			"testdata/cman.c", "-L"+c.libraries, "-Wl,-rpath,"+c.libraries, "-lcman").CombinedOutput(); err != nil {
			c.t.Fatalf("%v\n%s", err, out)
		}
	}
	cmd := c.Node(id).Command(c.program)
	in, err := cmd.StdinPipe()
	if err != nil {
		c.t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		c.t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	p := &cmanClient{c: c, node: c.Node(id), in: in, out: make(chan string, 16), state: "STATECHANGE 1"}
	go func() {
		defer close(p.out)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			p.out <- lines.Text()
		}
		_ = cmd.Wait() // the client ends with its node
	}()
	if open != "" {
		p.until(open, "0")
	}
	return p
}

func (p *cmanClient) send(command string) {
	p.c.t.Helper()
	if _, err := fmt.Fprintln(p.in, p.c.withAddresses(command)); err != nil {
		p.c.t.Fatalf("%s: %s: %v", p.node.Name, command, err)
	}
}

func (p *cmanClient) answer() string {
	p.c.t.Helper()
	select {
	case line, ok := <-p.out:
		if !ok {
			p.c.t.Fatalf("%s: the client has exited", p.node.Name)
		}
		return line
	case <-time.After(cmanPatience):
		p.c.t.Fatalf("%s: the client does not answer", p.node.Name)
		return ""
	}
}

func (p *cmanClient) ask(command string) string {
	p.c.t.Helper()
	p.send(command)
	return p.answer()
}

// want runs a command, and fails the test on any other answer.
func (p *cmanClient) want(command, answer string) {
	p.c.t.Helper()
	if got, want := p.ask(command), p.c.withAddresses(answer); got != want {
		p.c.t.Fatalf("%s: %s\n got %s\nwant %s", p.node.Name, command, got, want)
	}
}

// events waits for these events in order. It skips those that restate the membership or quorum, because a ring may form again with
// the same members, for instance after a late JOIN of a node that has died.
func (p *cmanClient) events(want ...string) {
	p.c.t.Helper()
	for len(want) > 0 {
		got := p.ask("await 1")
		switch {
		case got == want[0]:
			want = want[1:]
		case got != p.state && !strings.HasSuffix(got, " left= joined="):
			p.c.t.Fatalf("%s: next event\n got %s\nwant %s", p.node.Name, got, want[0])
		}
		if strings.HasPrefix(got, "STATECHANGE") {
			p.state = got
		}
	}
}

// until repeats a command until it has this answer.
func (p *cmanClient) until(command, answer string) {
	p.c.t.Helper()
	p.c.Eventually(cmanPatience, func() error {
		if got, want := p.ask(command), p.c.withAddresses(answer); got != want {
			return fmt.Errorf("%s: %s\n got %s\nwant %s", p.node.Name, command, got, want)
		}
		return nil
	})
}

// form starts the given nodes, waits for their ring, and returns an administrative client on each, by node ID.
func (c *cmanCluster) form(ids ...int) map[int]*cmanClient {
	c.t.Helper()
	c.Start(ids...)
	clients := make(map[int]*cmanClient)
	for _, id := range ids {
		clients[id] = c.client(id, "admin")
	}
	c.WaitRing(cmanPatience, ids...)
	return clients
}
