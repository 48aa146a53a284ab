//go:build cluster

package ctl

import (
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

func TestEveryMemberMustOptIn(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 3, Listed: 2})
	c.ctl(2, done, "disable")
	for _, args := range []string{"config set a.b=1 --force", "key rotate", "remove n2", "invite"} {
		c.ctl(1, refused, args, "n2: .*corosyncctl enable")
	}
	c.ctl(2, done, "enable")
	c.ctl(1, done, "config set a.b=1", "Revision 1 ")
	c.ctl(3, refused, "config show", "not running")
	c.sh(3, 0, "! corosyncctl status --json 2>/dev/null", `\A\{"outcome":"failed","error":".+"\}\n\z`)
}

func TestUnauthenticatedCluster(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 1, Listed: 1, Transport: netns.UDPU})
	for _, args := range []string{"config set a.b=1 --force", "key rotate", "invite"} {
		c.ctl(1, refused, args, "not authenticated", "corosync-cfgtool -R")
	}
}

func TestOnlyRoot(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 1, Listed: 1, Tail: "uidgid {\n\tuid: 65534\n}\n"})
	if !c.Node(1).HasNobody() {
		t.Skip("needs root, for a second user")
	}
	c.sh(1, 0, `install "$(command -v corosyncctl)" /run/ctl`)
	for _, args := range []string{"config show", "config set a.b=1", "key rotate", "remove 1", "init", "invite", "disable", c.invite(1)} {
		c.sh(1, refused, netns.AsNobody+"/run/ctl "+args, "only root")
	}
}

func TestProxmox(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 1, Listed: 1})
	join := c.invite(1)
	c.sh(1, 0, "mkdir -p /run/etc/pve && cp -r /etc/corosync /run/etc && mount --bind /run/etc /etc") // in the node's mount namespace
	for _, args := range []string{"init --force", join, "enable", "invite", "config set a.b=1 --force"} {
		c.ctl(1, refused, args, "/etc/pve", "pvecm")
	}
}

// With two_node, both sides of a split would start the same guests.
func TestProxmoxWithTwoNodes(t *testing.T) {
	c := newMachines(t, netns.Options{Nodes: 2, Listed: 2})
	c.sh(1, 0, "mkdir -p /run/etc/pve && cp -r /etc/corosync /run/etc && mount --bind /run/etc /etc")
	c.Start(1)
	c.sh(1, 0, "until corosync-status --check | grep 'pvecm qdevice setup'; do sleep 0.5; done")
	c.sh(1, 0, "! (corosync-status --check; corosync -t) | grep 'set two_node'")
	c.sh(1, 0, "sed '/provider:/a two_node: 1' /etc/corosync/corosync.conf >/run/new && corosync -t -c /run/new", "two_node is set, but Proxmox VE")
}

func TestStatusSaysWhyANodeIsBehind(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 3, Listed: 3})
	c.ctl(3, done, "disable")
	c.stop(3)
	c.WaitRing(timeout, 1, 2)
	c.ctl(1, done, "config set a.b=1")
	c.Start(3)
	c.sh(1, 0, "until corosyncctl status --json | grep -q config-behind; do sleep 0.2; done; corosyncctl status --json; true", "revision 1: .*corosyncctl enable")
	c.ctl(3, done, "enable")
	c.agree(3, 2, 1, 2, 3)
}
