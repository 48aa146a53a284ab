//go:build vm

package vm

import (
	"encoding/xml"
	"slices"
	"testing"
)

// printStackHistory is a script whose output changes when a resource or a cluster daemon restarts.
const printStackHistory = `journalctl --boot -o cat -t pacemaker-controld | grep -E 'Result of (start|stop) operation'
	pidof dlm_controld pacemakerd pacemaker-{attrd,based,controld,fenced}
	pgrep -f '^sbd: '
	grep ' /mnt/' /proc/self/mountinfo`

// TestPacemaker runs the usual production stack: Pacemaker manages the DLM and the mounts, and fences
// with sbd on a shared disk, backed by softdog. The resources are in testdata/guest/cib.xml.
func TestPacemaker(t *testing.T) {
	c := bootCluster(t, 3)
	node1, node2, node3 := c[0], c[1], c[2]

	step(t, "start corosync, sbd and Pacemaker")
	c.mixLibraries(t)
	// The watchdog timeout (-1) exceeds token + consensus, and msgwait (-4) is twice the watchdog timeout.
	node1.run(t, "sbd -d ${disk[sbd]} -1 25 -4 50 create; for n in node{1..3}; do sbd -d ${disk[sbd]} allocate $n; done")
	c.run(t, "enable_sbd 25 ${disk[sbd]}; load_filesystem_modules")
	c.configure(t, storageTotem, "")
	c.startPacemaker(t)
	node1.run(t, "load_cib cib.xml")
	c.run(t, "retry '[ -e /sys/kernel/config/dlm/cluster/comms/3 ]'")

	step(t, "format, mount and write")
	node1.run(t, "make_filesystems; crm_resource -r mounts --meta -p target-role -v Started")
	c.awaitMounts(t)
	c.startWriters(t)
	node3.holdLocks(t)
	checkNoRestart := c.unchanged(t, printStackHistory)

	step(t, "live upgrade")
	c.liveUpgrade(t)
	c.awaitWrites(t)
	c.checkLocks(t, "busy")
	checkNoRestart(c)
	c.checkPacemaker(t)

	step(t, "cut the power of node3 while it holds locks")
	c.run(t, "dmesg --clear")
	node3.cutPower()
	survivors := c.without(node3)
	survivors.awaitRecovery(t)
	survivors.checkPacemaker(t, "node3")

	step(t, "node3 rejoins and sees the locks of node2")
	node2.holdLocks(t)
	rejoined := cluster{node3}
	rejoined.boot(t)
	rejoined.run(t, "load_filesystem_modules")
	rejoined.startPacemaker(t)
	rejoined.awaitMounts(t)
	rejoined.startWriters(t)
	rejoined.checkLocks(t, "busy")
	checkNoRestart(survivors)

	step(t, "fence the healthy node2 with a poison pill")
	survivors = c.without(node2)
	checkNoRestart = survivors.unchanged(t, printStackHistory)
	c.run(t, "dmesg --clear; dmesg --console-level info")
	fencing := node1.start(t, "stonith_admin --reboot node2 --timeout 180")
	node2.awaitReset(t, stepTimeout, "sysrq: Resetting")
	node1.run(t, `sbd -d ${disk[sbd]} list | grep 'node2\sreset'`)
	node1.finish(t, fencing)
	survivors.awaitRecovery(t)
	checkNoRestart(survivors)

	step(t, "verify the data, unmount and run fsck")
	c.verifyWrites(t, survivors)
	node1.run(t, "crm_resource -r mounts --meta -p target-role -v Stopped; crm_resource --wait")
	survivors.run(t, "! grep ' /mnt/' /proc/mounts")
	survivors.checkPacemaker(t, "node2", "node3")
	node1.fsck(t)
	survivors.run(t, "stop_cleanly pacemaker")
	survivors.run(t, "stop_cleanly corosync; retry 'grep -x inactive /sys/class/watchdog/watchdog0/state'")
}

func (c cluster) startPacemaker(t *testing.T) {
	t.Helper()
	c.run(t, "modprobe softdog")
	c.startCorosync(t, 3) // also starts sbd
	// pacemakerd kills daemons that take 30 s to start, so the guests must not compete for a slow host.
	for _, g := range c {
		g.run(t, "start_pacemaker; grep -x active /sys/class/watchdog/watchdog0/state")
	}
}

// awaitMounts waits until Pacemaker has mounted the file systems and has no actions pending.
func (c cluster) awaitMounts(t *testing.T) {
	t.Helper()
	c.run(t, "retry 'mountpoint /mnt/gfs2 && mountpoint /mnt/ocfs2'")
	c[0].run(t, "crm_resource --wait")
	c.checkLibraries(t, "dlm_controld")
	c.checkLibraries(t, "pacemaker-controld")
}

// checkPacemaker checks that exactly the guests of c are online, that no resource action has failed,
// and that exactly the given nodes have ever been fenced.
func (c cluster) checkPacemaker(t *testing.T, wantFenced ...string) {
	t.Helper()
	var status struct {
		Nodes []struct {
			ID     int  `xml:"id,attr"`
			Online bool `xml:"online,attr"`
		} `xml:"nodes>node"`
		Failures []struct{} `xml:"failures>failure"`
		Fencing  []struct {
			Target string `xml:"target,attr"`
			Status string `xml:"status,attr"`
		} `xml:"fence_history>fence_event"`
	}
	out := c[0].run(t, "crm_mon --output-as xml --include all")
	must(t, xml.Unmarshal([]byte(out), &status))
	var online []int
	for _, node := range status.Nodes {
		if node.Online {
			online = append(online, node.ID)
		}
	}
	var fenced []string
	for _, event := range status.Fencing {
		if event.Status == "success" {
			fenced = append(fenced, event.Target)
		}
	}
	slices.Sort(fenced)
	sameNodes := slices.EqualFunc(c, online, func(g *guest, id int) bool { return g.id == id })
	if !sameNodes || len(status.Failures) > 0 || !slices.Equal(slices.Compact(fenced), wantFenced) {
		t.Fatalf("want %v online, %v fenced and no failed actions, got:\n%s", c, wantFenced, out)
	}
}
