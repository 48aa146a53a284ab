//go:build vm

package vm

import (
	"fmt"
	"slices"
	"testing"
)

// TestDLM runs GFS2 and OCFS2 with a standalone dlm_controld. The test is the fence device.
func TestDLM(t *testing.T) {
	c := bootCluster(t, 3)
	node1, node2, node3 := c[0], c[1], c[2]

	step(t, "start corosync and dlm_controld")
	c.mixLibraries(t)
	c.run(t, `mkdir -p /etc/dlm
		printf '%s\n' enable_startup_fencing=0 'fence_all /usr/local/bin/fence-by-host' >/etc/dlm/dlm.conf`)
	c.configure(t, storageTotem, "")
	c.startDLM(t)

	step(t, "format, mount and write")
	node1.run(t, "make_filesystems; mount_filesystems")
	c.without(node1).run(t, "mount_filesystems")
	c.startWriters(t)
	node3.holdLocks(t)
	c.checkLocks(t, "busy")

	step(t, "live upgrade")
	c.liveUpgrade(t)
	c.awaitWrites(t)
	c.checkLocks(t, "busy")

	step(t, "cut the power of node3 while it holds locks")
	node3.cutPower()
	c.without(node3).fenceOnRequest(t, node3)

	step(t, "node3 rejoins and sees the locks of node2")
	node2.holdLocks(t)
	rejoined := cluster{node3}
	rejoined.boot(t)
	rejoined.startDLM(t)
	rejoined.run(t, "mount_filesystems")
	rejoined.startWriters(t)
	rejoined.checkLocks(t, "busy")

	step(t, "kill the daemon of node2")
	node2.start(t, "kill -KILL $(daemon_pid)") // the workloads of node2 may fail from here on
	survivors := c.without(node2)
	survivors.fenceOnRequest(t, node2)

	step(t, "verify the data, unmount and run fsck")
	c.verifyWrites(t, survivors)
	survivors.run(t, "umount /mnt/gfs2 /mnt/ocfs2")
	node1.fsck(t)
	survivors.run(t, "stop_cleanly dlm corosync")
}

func (c cluster) startDLM(t *testing.T) {
	t.Helper()
	c.startCorosync(t, 3)
	c.run(t, "load_filesystem_modules; systemctl start dlm")
	c.checkLibraries(t, "dlm_controld")
}

// fenceOnRequest checks that the DLM requests fencing, blocks until it is confirmed, and then recovers.
func (c cluster) fenceOnRequest(t *testing.T, victim *guest) {
	t.Helper()
	c[0].await(t, "a request to fence "+victim.String(), func() bool {
		return slices.ContainsFunc(c, func(g *guest) bool { return g.has(fmt.Sprint("fence.", victim.id)) })
	})
	c.run(t, `retry "dlm_tool ls | grep 'wait.fencing'"; dmesg --clear`)
	victim.cutPower()
	for _, g := range c {
		g.write(t, fmt.Sprint("fenced.", victim.id), "")
	}
	c.awaitRecovery(t)
}
