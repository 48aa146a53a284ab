//go:build system

package ctl

import (
	"os"
	"regexp"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

const (
	// quickSettings shorten failure detection, and let the token rest between the writes.
	quickSettings = "system.sched_rr=no system.move_to_root_cgroup=no totem.token=2000 totem.token_coefficient=0 totem.seqno_unchanged_const=2"
	enableLocks   = `(corosyncctl config show; printf 'service {\nname: openais_lck\n}\n') | corosyncctl config apply - && corosync-cfgtool --load openais_lck`
	nodeDisks     = "/etc/corosync /var/lib/corosync"

	tool = "libcorosync-go/cmd/corosync-"
)

var lifePrograms = []string{"daemon/cmd/corosync", "daemon/cmd/corosyncctl", tool + "status", tool + "plugin", tool + "cfgtool", tool + "quorumtool"}

func (c *cluster) usePrograms(dir string) { c.env = append(c.env, "PATH="+dir+":"+os.Getenv("PATH")) }

// newServiceMachines returns blank machines whose daemons find their services.
func newServiceMachines(t *testing.T, nodes int) cluster {
	c, dir := newMachines(t, netns.Options{Nodes: nodes, Links: 2}), t.TempDir()
	for _, pkg := range lifePrograms {
		netns.Install(t, dir, netns.BuildGo(t, pkg))
	}
	c.usePrograms(dir)
	return c
}

func (c cluster) initWithStore(id int, name string) {
	c.t.Helper()
	c.ctl(id, done, "init --link eth0 --name "+name+" "+quickSettings)
	c.ctl(id, done, "kv enable")
}

func TestRemovedNodeBringsNothingBack(t *testing.T) {
	c := newServiceMachines(t, 3)
	c.initWithStore(1, "prod")
	join := c.invite(1, "--count 2")
	c.ctl(2, done, join)
	c.ctl(3, done, join)
	c.ctl(1, done, "kv put old 1")
	c.ctl(3, done, "snapshot save corosync_kv /run/backup")
	c.ctl(1, done, "remove n3", `n3 sets its state aside: .*/services\.before\.1`)
	c.sh(3, done, "cd /var/lib/corosync && until test ! -e config; do sleep 0.1; done && ls services.before.1", "corosync_kv")

	c.initWithStore(3, "drill")
	c.ctl(3, done, "kv list", `^$`)
	c.sh(3, done, "corosyncctl snapshot restore corosync_kv /run/backup && corosyncctl kv put drill 1")
	c.ctl(1, done, "kv put new 1")
	join = c.invite(1)
	c.ctl(3, needsForce, join+" --accept data", `\[replace\]`)
	c.ctl(3, done, join+" --accept replace", `services\.before\.2`)
	c.ctl(3, done, "kv list --keys-only", `^new\nold\n$`)
}

// The nodelists are edited by hand, so nothing sets the state aside.
func TestNewcomerByHandLosesItsHistory(t *testing.T) {
	c := newServiceMachines(t, 4)
	c.initWithStore(1, "prod")
	join := c.invite(1, "--count 3")
	for id := 2; id <= 4; id++ {
		c.ctl(id, done, join)
	}
	c.ctl(1, done, "kv put old 1")
	whole := c.read(1, conf)
	c.ctl(4, done, "snapshot save corosync_kv /run/backup")
	c.stop(4)
	c.Partition([]int{1, 2, 3}, []int{4})
	c.write(4, conf, regexp.MustCompile(`node {\s*name: n[123][^}]*}`).ReplaceAllString(whole, ""))
	c.sh(4, done, "corosync && until corosyncctl snapshot restore --force corosync_kv /run/backup; do sleep 1; done")
	c.ctl(4, done, "kv put drill 1")
	c.stop(4)
	c.ctl(1, done, "remove n4")
	c.ctl(1, done, "kv put new 1")

	c.Heal()
	for id := 1; id <= 4; id++ {
		c.write(id, conf, whole)
	}
	c.sh(1, done, "corosync-cfgtool -R")
	c.sh(4, done, "corosync")
	c.agree(4, 3, 1, 2, 3, 4)
	c.sh(4, done, "until corosyncctl kv list --keys-only 2>/dev/null; do sleep 0.2; done", `^new\nold\n$`)
}

func TestOnlyCopyCannotBeRemoved(t *testing.T) {
	netns.Need(t, "tc")
	c := newServiceMachines(t, 2)
	c.initWithStore(1, "prod")
	c.sh(1, done, "for key in $(seq 16); do head -c 1000000 /dev/urandom | corosyncctl kv put $key; done")
	c.sh(1, done, "tc qdisc add dev eth0 root tbf rate 2mbit burst 32k latency 100ms")
	c.Node(2).Spawn("join", c.argv("exec >/run/join 2>&1; corosyncctl "+c.invite(1)+"; echo status $?")...)
	c.awaitLine(2, "join", "Receiving the state of corosync_kv")
	for _, command := range []string{"ok-to-stop n1", "remove n1 --accept member"} { // the queue can delay the answers of n1
		c.sh(2, done, "until corosyncctl "+command+" >/run/out 2>&1 && exit 1; grep 'no complete copy of corosync_kv' /run/out; do :; done")
	}

	c.sh(1, done, "tc qdisc del dev eth0 root")
	c.awaitLine(2, "join", "status 0")
	c.ctl(2, done, "remove n1")
	c.sh(2, done, "corosyncctl kv list --keys-only | wc -l", `^16\n$`)
}

func TestLockJobKeepsItsNode(t *testing.T) {
	c := newServiceMachines(t, 3)
	c.initWithStore(1, "prod")
	c.sh(1, done, enableLocks)
	join := c.invite(1, "--count 2")
	c.together(map[int]string{2: join, 3: join})
	c.Node(3).Spawn("job", c.argv("corosyncctl lock backup sh -c 'echo running >/run/job; sleep 1000'")...)
	c.awaitLine(3, "job", "running")
	c.ctl(1, refused, "ok-to-stop n3", `lock "backup"`)
	c.ctl(1, needsForce, "remove n3 --json", `"kind":"jobs"`)
	c.ctl(1, done, "remove n3 --accept jobs")
}

func TestRestoredFirstNodeGivesUpQuorum(t *testing.T) {
	c := newServiceMachines(t, 3)
	c.initWithStore(1, "prod")
	c.stop(1)
	c.sh(1, done, "tar cf /run/snapshot "+nodeDisks+" && corosync")
	join := c.invite(1, "--count 2")
	c.ctl(2, done, join)
	c.ctl(3, done, join)
	c.ctl(2, done, "kv put later 1")
	c.stop(1)

	c.sh(1, done, "find "+nodeDisks+" -mindepth 1 -delete && tar xf /run/snapshot -C / && corosync")
	for range 2 { // the second time, no packet tells it
		c.sh(1, 2, "corosync-quorumtool -s", "Quorate: +No")
		c.sh(1, done, "until corosync-status --check | grep config-outdated; do sleep 0.2; done")
		c.Partition([]int{1}, []int{2, 3})
		c.stop(1)
		c.sh(1, done, "corosync")
	}
	c.Heal()
	c.ctl(1, done, c.invite(2))
	c.agree(3, 2, 1, 2, 3)
	c.ctl(1, done, "kv get later")
}
