//go:build vm

package vm

import (
	"strings"
	"testing"
	"time"
)

// TestDLMPairCut breaks the path between two of three nodes that write to GFS2 and OCFS2. The DLM's own connections are not
// relayed, so a relay hides the fault from the only component that can resolve it.
func TestDLMPairCut(t *testing.T) {
	c := bootCluster(t, 3)
	node1, node2 := c[0], c[1]
	path := func(command string) {
		const nowhere = " lladdr 02:00:00:00:ff:ff"
		for _, ends := range []cluster{{node1, node2}, {node2, node1}} {
			peer := ends[1].address()
			ends[0].run(t, "ip neigh "+command+" "+peer+nowhere+" dev $(ip -o route get "+peer+" | cut -d' ' -f3)")
		}
	}
	writes := func() (sum int) {
		for _, g := range c {
			sum += strings.Count(g.read(t, "gfs2.acked"), "\n")
		}
		return sum
	}

	step(t, "start with knet_relay: on")
	c.mixLibraries(t)
	c.run(t, `mkdir -p /etc/dlm
		printf '%s\n' enable_startup_fencing=0 'fence_all /usr/local/bin/fence-by-host' >/etc/dlm/dlm.conf`)
	c.configure(t, storageTotem+"knet_relay: on\n", "")
	c.startDLM(t)
	node1.run(t, "make_filesystems; mount_filesystems")
	c.without(node1).run(t, "mount_filesystems")
	c.startWriters(t)
	sameRing := c.unchanged(t, printRingID)

	step(t, "cut the path: the ring stays, and GFS2 blocks")
	path("replace")
	c.stayAlive(t, 20*time.Second)
	before := writes()
	c.stayAlive(t, 40*time.Second)
	sameRing(c)
	if after := writes(); after != before || node1.has("fence.2") {
		t.Errorf("%d writes to GFS2 in 40 s; fencing requested: %v", after-before, node1.has("fence.2"))
	}

	step(t, "return to the default: node2 is evicted and fenced, and GFS2 continues")
	c.run(t, "dmesg --clear; corosync-cmapctl -d totem.knet_relay")
	survivors := c.without(node2)
	survivors.fenceOnRequest(t, node2)
	c.verifyWrites(t, survivors)
}
