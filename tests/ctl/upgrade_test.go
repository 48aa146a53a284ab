//go:build system

package ctl

import (
	"fmt"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// A cluster that corosyncctl 0.4.0 has built is upgraded live and rolled back, one node at a time. Transactions and the store
// work in each mixture, and a node that has missed a revision gets it from either release.
func TestLiveUpgradeOfAManagedCluster(t *testing.T) {
	var released, current []string
	for _, pkg := range lifePrograms {
		released, current = append(released, release.Program(t, release.Fourth, pkg)), append(current, netns.BuildGo(t, pkg))
	}
	c := newMachines(t, netns.Options{Nodes: 3})
	const bin = "/run/bin"
	c.usePrograms(bin)
	dirs := map[int]string{}
	for id := 1; id <= 3; id++ {
		dirs[id] = t.TempDir()
		netns.Install(t, dirs[id], released...)
		c.Node(id).Exec("ln", "-s", dirs[id], bin)
	}
	c.ctl(1, done, "init "+quickSettings)
	c.ctl(1, done, "kv enable")
	c.ctl(2, done, c.invite(1))
	c.ctl(3, done, c.invite(1))

	written := 0
	for _, programs := range [][]string{current, released} {
		for id := 1; id <= 3; id++ {
			netns.Install(t, dirs[id], programs...)
			c.sh(id, done, "corosync-cfgtool --replace")
			next, absent := id%3+1, (id+1)%3+1
			c.stop(absent)
			c.WaitRing(timeout, min(id, next), max(id, next))
			written++
			c.ctl(id, done, fmt.Sprint("config set totem.token=", 3000+written))
			c.ctl(next, done, fmt.Sprint("kv put key", written, " x"))
			c.sh(absent, done, "corosync")
			c.agree(3, 2, 1, 2, 3)
			c.sh(absent, done, "corosyncctl kv list | wc -l", fmt.Sprintf(`^%d\n$`, written))
			c.ctl(absent, done, "config history", fmt.Sprint("set totem.token=", 3000+written))
		}
	}
}
