//go:build cluster

package ctl

import (
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

func TestSecondRunChangesNothing(t *testing.T) {
	c := newMachines(t, netns.Options{Nodes: 4, Links: 2})
	twice := func(id int, args string) {
		t.Helper()
		c.ctl(id, done, args+" --if-needed --json", `"outcome":"done"`)
		before := c.read(id, conf)
		if c.ctl(id, done, args+" --if-needed --json", `"outcome":"unchanged"`); c.read(id, conf) != before {
			t.Errorf("%s has changed the file", args)
		}
	}
	const first = "init --name web --link eth1 --link 10.77.0.0/24 system.sched_rr=no"
	c.ctl(1, refused, "init --link 203.0.113.0/24", "matches no permanent address", "10.77.0.1")
	twice(1, first)
	join := c.invite(1, "--count 2")
	twice(2, join+" --link 10.78.0.0/16")
	twice(3, join)
	c.ctl(4, refused, join+" --if-needed", invalid)
	c.ctl(1, done, "config show", `ring0_addr: 10.78.0.2\s+ring1_addr: 10.77.0.2`)
	c.ctl(1, done, first+" --if-needed", "No change")
	c.ctl(1, refused, "init --name other --if-needed", "member of the running cluster")
	twice(1, "config set totem.token=4000")
	twice(1, "remove n3")
}

func TestJoinTakesAPermanentAddress(t *testing.T) {
	netns.Need(t, "ip")
	c := newMachines(t, netns.Options{Nodes: 2})
	for id, privacy := range map[int]string{1: "0", 2: "2"} {
		c.sh(id, done, "cd /proc/sys/net/ipv6/conf/eth0 && echo 0 >disable_ipv6 && echo 0 >accept_dad && echo "+privacy+" >use_tempaddr")
	}
	c.sh(1, done, "ip address add fd00:5::1/64 dev eth0 && corosyncctl init --link fd00:5::/64 system.sched_rr=no")
	c.sh(2, done, "ip address add fd00:5::2/64 dev eth0 mngtmpaddr && ip address add fd00:5::102/64 dev eth0 && ip address", "temporary")
	join := c.invite(1)
	c.sh(2, refused, "corosyncctl "+join+` --link $(ip -o address | sed -n 's,.*inet6 \(.*\)/64.*temporary.*,\1,p')`, "temporary address")
	c.ctl(2, refused, join, "fd00:5::2 fd00:5::102", "floating")
	c.sh(2, done, "ip address del fd00:5::102/64 dev eth0 && corosyncctl "+join, `node 2, fd00:5::2\)`)
}
