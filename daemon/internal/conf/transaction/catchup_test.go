package transaction_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/tests/seed"
)

// A node returns with a nodelist that lacks members. Whether it catches up quickly, slowly or not at all, it must not
// displace them.
func TestReturnAfterJoins(t *testing.T) {
	seed.Each(t, 1, 18, func(t *testing.T, number uint64) {
		nodes := 3 + int(number%3)
		c := newCluster(t, number, nodes, strings.Fields([]string{"", "totem.silence_timeout=1000", "totem.token=1000"}[number/3%3])...)
		order := c.rnd.Perm(nodes)
		via, away := c.hosts[order[0]], []*host{c.hosts[order[1]]}
		if nodes == 5 {
			away = append(away, c.hosts[order[2]])
		}
		c.stop(away...)
		for _, h := range c.hosts[nodes : nodes+1+c.rnd.IntN(spareHosts)] {
			c.join(via, h)
		}
		if c.rnd.IntN(2) == 0 {
			via.expect(via.setting(c.toggleLink(via.text())...), api.Done, "will catch up")
		}
		full := c.rnd.IntN(2) == 0
		for _, h := range away {
			h.latency, h.full = time.Millisecond<<c.rnd.IntN(13), full
			h.boot()
		}
		c.expectNoLoss()
		for _, h := range away {
			if behind := h.state().Behind; strings.Contains(behind, "no space left") != full {
				t.Errorf("%v reports %q", h, behind)
			}
			h.full = false
		}
		c.converge()
		c.expectNoLoss()
	})
}

func TestCatchUpNeedsConsent(t *testing.T) {
	c := newCluster(t, 1, 3)
	n1, n3 := c.hosts[0], c.hosts[2]
	c.stop(n3)
	delete(n3.files, api.EnablePath(confPath))
	n1.expect(n1.setting("a.b=c"), api.Done)
	n3.boot()
	if c.expectNoLoss(); has(n3.text(), "a.b") || !strings.Contains(n3.state().Behind, "corosyncctl enable") {
		t.Fatalf("n3 reports %q", n3.state().Behind)
	}
	n3.files[api.EnablePath(confPath)] = nil
	c.converge()
}

func TestConfigVersion(t *testing.T) {
	for _, full := range []bool{false, true} {
		c := newCluster(t, 1, 3, "totem.config_version=1")
		n1, n3 := c.hosts[0], c.hosts[2]
		c.stop(n3)
		n1.expect(n1.setting("a.b=c"), api.Done)
		n3.full = full
		n3.boot()
		c.world.RunFor(50 * time.Millisecond)
		n3.latency = 3 * time.Second // it joins before it has caught up
		if c.world.RunFor(time.Minute); n3.up() == full {
			t.Errorf("with a full disk: %t, n3 runs: %t", full, n3.up())
		}
	}
}

// Tools such as Ansible write a file without a revision, one node after the other.
func TestPeersDoNotUndoAManualChange(t *testing.T) {
	c := newCluster(t, 1, 3)
	n1, n3 := c.hosts[0], c.hosts[2]
	manual := c.edit(n1.text(), "totem.token=4000")
	n1.expect(n1.setting("a.b=c"), api.Done)
	c.stop(n3)
	n3.files[confPath] = manual
	n3.boot()
	if c.expectNoLoss(); !bytes.Equal(n3.text(), manual) || !strings.Contains(n3.state().Behind, "config apply --accept overwrite") {
		t.Fatalf("n3 reports %q", n3.state().Behind)
	}
	n1.expect(n1.setting("a.b=d"), api.NeedsForce, "differs from the file of n1")
	n3.expect(forced(n3.replacing(manual)), api.Done)
	c.converge()
}

func TestCatchUpThatNeedsARestart(t *testing.T) {
	c := newCluster(t, 1, 3)
	n1, n3 := c.hosts[0], c.hosts[2]
	n1.expect(n1.setting(c.toggleLink(n1.text())...), api.Done)
	c.stop(n3)
	n1.expect(forced(n1.setting(c.toggleLink(n1.text())...)), api.Done)
	n1.expect(n1.setting("node.n1.ring1_addr=10.2.0.1", "node.n2.ring1_addr=10.2.0.2", "node.n3.ring1_addr=10.2.0.3"), api.Done)
	n3.boot()
	if c.expectNoLoss(); !strings.Contains(n3.state().Behind, "systemctl restart corosync") {
		t.Fatalf("n3 reports %q", n3.state().Behind)
	}
	n1.expect(n1.setting("a.b=c"), api.Refused, "[n3]", "systemctl restart corosync")
	c.stop(n3)
	n3.boot()
	c.converge()
}

// Each node in turn, and all together, lose power at each write of a rotation.
func TestCrashAtEachWrite(t *testing.T) {
	for _, victims := range [][]int{{0}, {1}, {0, 1, 2}} {
		for write, crashed := 1, true; crashed; write++ {
			c := newCluster(t, uint64(write), 3)
			for _, i := range victims {
				c.hosts[i].crashIn = write
			}
			c.hosts[0].request(rotation)
			c.world.RunFor(15 * time.Second)
			if crashed = !c.hosts[victims[0]].up(); crashed {
				for _, h := range c.hosts {
					h.upgrade()
					h.crashIn = 0
					h.boot()
				}
			}
			c.converge()
			if c.world.RunFor(time.Second); strings.Contains(c.etc(), "staged") {
				t.Errorf("a crash of %v at write %d leaves staged files", victims, write)
			}
		}
	}
}

func TestChangeAfterALiveUpgradeFromAnEarlierRelease(t *testing.T) {
	c := newCluster(t, 1, 2)
	n1 := c.hosts[0]
	for _, n1.legacy = range []bool{true, false} {
		c.await("the upgrade", n1.upgrade)
		c.world.RunFor(time.Second)
	}
	n1.expect(rotation, api.Done)
	c.converge()
	c.expectNoLoss()
}
