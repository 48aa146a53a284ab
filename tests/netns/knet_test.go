//go:build system

package netns

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/history"
)

// mixed is a cluster of C daemons and ours in turn: c, go, c, ...
func mixed(t *testing.T, nodes int) []Daemon {
	Need(t, "corosync-quorumtool")
	d := make([]Daemon, nodes)
	for i := range d {
		d[i] = CDaemon()
		if i%2 == 1 {
			d[i] = GoDaemon(t)
		}
	}
	return d
}

// Rings of the C daemon and ours over knet.
func TestKnetMixed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name   string
		nodes  int
		links  int
		crypto bool
	}{
		{"clear", 2, 1, false},
		{"encrypted", 2, 1, true},
		{"two links", 3, 2, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := Options{Nodes: c.nodes, Links: c.links, Transport: Knet, Daemons: mixed(t, c.nodes)}
			if c.crypto {
				o.Totem = []KV{{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: fmt.Sprintf("%0150d", 7)}}
			}
			cl := New(t, o)
			cl.UpAndFormed(20 * time.Second)
			recs := cl.RecordAll(Load{Size: "64:20000"})
			for _, r := range recs {
				r.WaitDelivered(1000, 30*time.Second)
			}
			cl.Settle(20 * time.Second)
			cl.Judge(history.Options{})
		})
	}
}

// Administrators see the same on a node of ours as on one of C.
func TestKnetTools(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 2, Links: 2, Transport: Knet, Daemons: mixed(t, 2)})
	c.UpAndFormed(20 * time.Second)
	other := strings.NewReplacer("nodeid:          1:\tlocalhost", "nodeid:          1:\tconnected", "nodeid:          2:\tconnected", "nodeid:          2:\tlocalhost",
		"ID 1,", "ID 2,", "nodeid: 2", "nodeid: 1", "n3", "3n", "0.1", "0.2", "0.2", "0.1",
		"node1.link0", "node2.link0", "node2.link", "node1.link")
	value := regexp.MustCompile(`(?m) = \d+$`)
	for _, cmd := range []string{"corosync-cfgtool -s", "corosync-cfgtool -sb", "corosync-cfgtool -n", "corosync-cmapctl -m stats stats.knet"} {
		c.Eventually(10*time.Second, func() error { // the path MTU of C takes a while
			var out [2]string
			for i, n := range c.Nodes {
				text, err := n.Try(strings.Fields(cmd)...)
				if err != nil {
					return err
				}
				if i == 0 {
					text = other.Replace(text)
				}
				lines := strings.Split(value.ReplaceAllString(text, ""), "\n")
				if strings.Contains(cmd, "stats") {
					slices.Sort(lines)
				}
				out[i] = strings.Join(lines, "\n")
			}
			if out[0] != out[1] {
				return fmt.Errorf("%s: C says\n%s\nours\n%s", cmd, out[0], out[1])
			}
			return nil
		})
	}
}

// rewrite changes corosync.conf on all nodes and has one of them ask all to read it.
func (c *Cluster) rewrite(change func(*Options)) {
	c.t.Helper()
	change(&c.Opt)
	for _, n := range c.Nodes {
		if err := n.WriteConf(c.Opt.Conf()); err != nil {
			c.t.Fatal(err)
		}
	}
	c.logf("reload: %s", strings.TrimSpace(c.Node(1).Exec("corosync-cfgtool", "-R")))
}

// The key, the cipher and encryption as such change while messages flow. Nothing is lost, and the ring stays.
func TestKnetKeyChange(t *testing.T) {
	t.Parallel()
	// Debug output of libknet would fill its log pipe while a C daemon reloads. Only the reloading thread reads that
	// pipe, and libknet sleeps and retries for each further line, which can outlast the token timeout.
	const debugCFG = "logging {\nlogger_subsys {\nsubsys: CFG\ndebug: on\n}\n}\n"
	// A C node refuses the old key without waiting for the others to switch, so a ping between two of them can be lost.
	// At the default interval, one lost ping takes a link down. The timeout is the default.
	const pings = "interface {\nlinknumber: 0\nknet_ping_interval: 100\nknet_ping_timeout: 825\n}\n"
	c := New(t, Options{
		Nodes: 3, Transport: Knet, Daemons: mixed(t, 3), Totem: encrypt("aes256", "sha256", oldKey), TotemText: pings, Tail: debugCFG,
	})
	ring := c.UpAndFormed(20 * time.Second)
	recs := c.RecordAll(Load{Size: "64:5000", Rate: 200})
	for _, next := range [][]KV{encrypt("aes256", "sha256", newKey), encrypt("aes128", "sha1", newKey), encrypt("none", "none", newKey), encrypt("aes256", "sha512", oldKey)} {
		offset := len(c.Node(2).ReadLog())
		c.rewrite(func(o *Options) { o.Totem = next })
		// libqb drops a line while another thread logs, so only our log is reliable. Our node then refuses the old
		// key, and messages flow only if the C nodes have switched.
		c.Node(2).WaitLog("Crypto reconfiguration phase 2", offset, 10*time.Second)
		for _, r := range recs {
			r.WaitDelivered(500, 20*time.Second)
		}
	}
	if now := c.WaitRing(time.Second); now != ring {
		t.Errorf("ring %s, was %s", now, ring)
	}
	c.Settle(20 * time.Second)
	c.Judge(history.Options{})
}

// Links are cut one by one, in one direction, and flap. The ring stays, and nothing is lost.
func TestKnetLinkFaults(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 3, Links: 2, Transport: Knet, TokenMS: 3000, Daemons: mixed(t, 3), Totem: encrypt("aes256", "sha256", oldKey)})
	ring := c.UpAndFormed(20 * time.Second)
	recs := c.RecordAll(Load{Size: "64:20000", Rate: 100})
	flows := func(what string) {
		t.Helper()
		c.logf("%s", what)
		for _, r := range recs {
			r.WaitDelivered(900, 20*time.Second)
		}
	}
	flows("all links")
	time.Sleep(9 * time.Second) // links of C are patient when they are new
	c.PartitionLink(0, []int{1}, []int{2}, []int{3})
	flows("link 0 is cut")
	c.Heal()
	c.Node(2).WaitLog(`host: 1 link: 0 is up(?s:.*)host: 3 link: 0 is up|host: 3 link: 0 is up(?s:.*)host: 1 link: 0 is up`, strings.Index(c.Node(2).ReadLog(), "is down"), 20*time.Second)
	c.SetLink(1, 2, false)
	flows("link 1 of node 2 is down")
	c.SetLink(1, 2, true)
	c.Node(2).WaitLog("link: 1 is up", strings.LastIndex(c.Node(2).ReadLog(), "link: 1 is down"), 20*time.Second)
	blackhole := &netlink.Route{Dst: netlink.NewIPNet(nodeIP(0, 1)), Type: unix.RTN_BLACKHOLE}
	c.Node(2).configured("add a blackhole route", c.Node(2).Netlink().RouteAdd(blackhole))
	flows("node 2 cannot send to node 1 on link 0")
	c.Node(2).configured("remove the blackhole route", c.Node(2).Netlink().RouteDel(blackhole))
	if now := c.WaitRing(time.Second); now != ring {
		t.Errorf("ring %s, was %s", now, ring)
	}
	c.Settle(20 * time.Second)
	c.Judge(history.Options{})
}

// Links come and go by a reload, and priorities change.
func TestKnetLinkReload(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 3, Links: 2, Transport: Knet, Daemons: mixed(t, 3)})
	one := c.Opt
	one.Links = 1
	for _, n := range c.Nodes {
		if err := n.WriteConf(one.Conf()); err != nil {
			t.Fatal(err)
		}
	}
	ring := c.UpAndFormed(20 * time.Second)
	recs := c.RecordAll(Load{Size: "64:5000", Rate: 200})
	links := func(want string) {
		t.Helper()
		for _, n := range c.Nodes {
			c.Eventually(15*time.Second, func() error {
				out, err := n.Try("corosync-cfgtool", "-sb")
				var got []string
				for _, m := range regexp.MustCompile(`status\s*= ([n\d]+)`).FindAllStringSubmatch(out, -1) {
					got = append(got, strings.Replace(m[1], "n", "", 1))
				}
				if s := strings.Join(got, " "); s != want {
					return fmt.Errorf("%s: links %q, want %q (%v)\n%s", n.Name, s, want, err, out)
				}
				return nil
			})
		}
	}
	links("33")
	c.rewrite(func(*Options) {})
	links("33 33")
	c.rewrite(func(o *Options) { o.TotemText = "interface {\nlinknumber: 1\nknet_link_priority: 9\n}\n" })
	c.Node(2).WaitLog(`best link: 1 \(pri: 9\)`, 0, 10*time.Second)
	c.rewrite(func(o *Options) { o.Links, o.TotemText = 1, "" })
	links("33")
	for _, r := range recs {
		r.WaitDelivered(1000, 20*time.Second)
	}
	if now := c.WaitRing(time.Second); now != ring {
		t.Errorf("ring %s, was %s", now, ring)
	}
	c.Settle(20 * time.Second)
	c.Judge(history.Options{})
}
