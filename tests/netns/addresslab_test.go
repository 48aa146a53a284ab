//go:build cluster || system || timing

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// addressLab is a cluster whose addresses and names a test rearranges. It needs only this project's tools.
type addressLab struct {
	*Cluster
	cfgtool string
}

func newAddressLab(t *testing.T, opt Options) addressLab {
	t.Helper()
	opt.Daemon, opt.Tools = GoDaemon(t), filepath.Dir(BuildGo(t, "libcorosync-go/cmd/corosync-quorumtool"))
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	return addressLab{New(t, opt), cfgtool}
}

func (c addressLab) addr(cidr string) *netlink.Addr {
	c.t.Helper()
	a, err := netlink.ParseAddr(cidr)
	c.must(err)
	a.Flags = unix.IFA_F_NODAD
	return a
}

func (c addressLab) assign(n *Node, device, cidr string) {
	c.t.Helper()
	c.must(n.Netlink().AddrAdd(n.Link(device), c.addr(cidr)))
}

// configure writes the default configuration to all nodes, with pairs of old and new text replaced.
func (c addressLab) configure(pairs ...string) {
	c.t.Helper()
	for _, n := range c.Nodes {
		c.must(n.WriteConf(strings.NewReplacer(pairs...).Replace(c.Opt.Conf())))
	}
}

// overlay replaces a file in /etc for one node.
func (c addressLab) overlay(n *Node, name, text string) {
	c.t.Helper()
	if _, err := os.Stat("/etc/" + name); err != nil {
		c.t.Skipf("no file to mount over: %v", err)
	}
	c.must(os.WriteFile(filepath.Join(n.Dir(), "etc", name), []byte(text), 0o644))
	n.Exec("mount", "--bind", "/etc/corosync/"+name, "/etc/"+name)
}

// upgrade replaces the running daemon.
func (c addressLab) upgrade(n *Node) {
	c.t.Helper()
	n.Exec(c.cfgtool, "--replace")
}

// requireRing checks that ring is unchanged and delivers messages, before and after a live upgrade of node 1.
// A reload serves as the message.
func (c addressLab) requireRing(ring string) {
	c.t.Helper()
	n, peer := c.Node(1), c.Node(2)
	reload := func() {
		c.t.Helper()
		offset := len(peer.ReadLog())
		n.Exec(c.cfgtool, "-R")
		peer.WaitLog("Config reload requested", offset, patience)
		if now := c.WaitRing(patience); now != ring {
			c.t.Fatalf("ring changed from %s to %s", ring, now)
		}
	}
	reload()
	c.upgrade(n)
	reload()
}

// waitLinks waits until node 1 of two has the given number of connected links.
func (c addressLab) waitLinks(want int) {
	c.t.Helper()
	c.Eventually(patience, func() error {
		if out, _ := c.Node(1).Try(c.cfgtool, "-n"); strings.Count(out, " connected") != want {
			return fmt.Errorf("want %d connected links:\n%s", want, out)
		}
		return nil
	})
}
