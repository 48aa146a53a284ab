//go:build system

package netns

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// eachRing runs f with three nodes of one kind and of both.
func eachRing(t *testing.T, f func(t *testing.T, daemons []Daemon)) {
	for _, mix := range harness.Pick(harness.Long, []string{"ggg", "cgc"}, []string{"ccc", "ggg", "cgc", "gcg"}) {
		t.Run(mix, func(t *testing.T) {
			Need(t, "corosync-quorumtool", "corosync-cfgtool", "corosync-cmapctl")
			f(t, ringOf(t, mix))
		})
	}
}

// Three nodes under load; n2's own interface goes down and comes back, or loses
// its address and gets it again, by hand:
//
//	n1 ---- br ---- n3
//	         |
//	        n2 (eth0 down, up)
func TestInterfaceDown(t *testing.T) {
	t.Parallel()
	eachRing(t, func(t *testing.T, ds []Daemon) {
		SkipControl(t, ds...)
		t.Parallel()
		c := New(t, Options{Nodes: 3, Daemons: ds})
		c.UpAndFormed(formTimeout)
		c.RecordAll(Load{Rate: 200, Size: "64:4000", Again: true})
		c.WaitGroup(formTimeout)
		n := c.Node(2)
		addr := &netlink.Addr{IPNet: &net.IPNet{IP: nodeIP(0, n.ID), Mask: net.CIDRMask(16, 32)}}
		flap := [2]func(){func() { n.interfaceDown("eth0") }, func() { n.interfaceUp("eth0") }}
		readdress := [2]func(){
			func() { n.configured("remove the address", n.Netlink().AddrDel(n.Link("eth0"), addr)) },
			func() { n.configured("add the address", n.Netlink().AddrAdd(n.Link("eth0"), addr)) },
		}
		for _, do := range [][2]func(){flap, readdress, flap} {
			do[0]()
			c.WaitRing(formTimeout, 1, 3)
			c.WaitRing(formTimeout, 2)
			do[1]()
			c.WaitRing(formTimeout)
			c.WaitGroup(formTimeout)
		}
		c.Settle(formTimeout)
		c.Judge(history.Options{Settled: true})
	})
}

// One node whose shared memory is full:  n1 (/dev/shm of 24 MB)
//
// New clients are refused with an error and without delay, those that are
// connected go on, and all is well when there is room again.
func TestFullSharedMemory(t *testing.T) {
	t.Parallel()
	eachDaemon(t, func(t *testing.T, d Daemon) {
		Need(t, "corosync-cpgtool", "corosync-cmapctl")
		c := New(t, Options{Nodes: 1, Daemon: d})
		n := c.Node(1)
		n.LimitShm("24m")
		c.UpAndFormed(formTimeout)
		r := n.Record(Load{Rate: 200})
		c.WaitGroup(formTimeout)
		for range 3 {
			if out, err := n.Try("sh", "-c", "cat /dev/zero > /dev/shm/filler"); err == nil {
				t.Fatalf("no end of room: %s", out)
			}
			for _, argv := range [][]string{{"corosync-cpgtool"}, {"corosync-cmapctl"}, {"corosync-quorumtool", "-s"}} {
				begin := time.Now()
				out, err := n.Try(argv...)
				if err == nil {
					t.Errorf("%v succeeds without shared memory:\n%s", argv, out)
				}
				if took := time.Since(begin); took > 10*time.Second {
					t.Errorf("%v took %v to fail", argv, took)
				}
				t.Logf("%v: %v: %s", argv, err, strings.TrimSpace(out))
			}
			r.WaitDelivered(100, formTimeout)
			n.Exec("rm", "/dev/shm/filler")
			n.Exec("corosync-cpgtool")
			n.Exec("corosync-cmapctl", "-g", "totem.token")
		}
		// The daemon takes that of a client away when it notices that the client has gone.
		c.Eventually(formTimeout, func() error {
			if left := n.Exec("sh", "-c", "ls -d /dev/shm/qb-*/ | wc -l"); strings.TrimSpace(left) != "1" {
				return fmt.Errorf("directories of refused clients are left: %s", n.Exec("ls", "-l", "/dev/shm"))
			}
			return nil
		})
		c.Settle(formTimeout)
		c.Judge(history.Options{Settled: true})
	})
}

// Two nodes, the state directory of n2 has no room for the ring id:
//
//	n1 ---- br ---- n2 (/var/lib/corosync full)
//
// A node that cannot store the ring id must not take part in a ring: it ends
// with the status of that error, and the other goes on.
func TestNoRoomForRingID(t *testing.T) {
	t.Parallel()
	eachDaemon(t, func(t *testing.T, d Daemon) {
		c := New(t, Options{Nodes: 2, Daemon: d})
		n := c.Node(2)
		n.Exec("mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", "/var/lib/corosync")
		n.Exec("sh", "-c", "head -c 4096 /dev/zero > /var/lib/corosync/filler")
		c.Start()
		code, ok := n.proc.Wait(formTimeout)
		if !ok {
			t.Fatal("the daemon runs without a stored ring id")
		}
		const text = "Couldn't write ringid file '/var/lib/corosync/ringid_2': No space left on device (28)"
		if code != 21 || !strings.Contains(n.ReadLog(), text) {
			t.Errorf("status %d, log:\n%s", code, n.ReadLog())
		}
		c.WaitRing(formTimeout, 1)
		n.Exec("rm", "/var/lib/corosync/filler")
		c.Start(2)
		c.WaitRing(formTimeout)
	})
}

// One node:  n1
//
// The file of recent messages is there when the request for it is answered, which
// corosync-blackbox counts on, and the key keeps its value. Ours does not wait for
// a disk that takes longer than 100 ms, but then the answer has taken that long.
func TestBlackboxFile(t *testing.T) {
	t.Parallel()
	eachDaemon(t, func(t *testing.T, d Daemon) {
		Need(t, "corosync-cmapctl")
		c := New(t, Options{Nodes: 1, Daemon: d})
		c.UpAndFormed(formTimeout)
		const key = "runtime.blackbox.dump_flight_data"
		file := filepath.Join(c.Node(1).Dir(), "lib/fdata")
		there := func() error { _, err := os.Lstat(file); return err }
		for _, value := range []string{"1001", "1002", "1003"} {
			c.Node(1).Exec("sh", "-c", "rm -f /var/lib/corosync/fdata*")
			begin := time.Now()
			c.Node(1).Exec("corosync-cmapctl", "-s", key, "str", value)
			if err := there(); err != nil {
				if took := time.Since(begin); took < 100*time.Millisecond {
					t.Errorf("answered after %v: %v", took, err)
				}
				c.Eventually(10*time.Second, there)
			}
			c.Node(1).Exec("test", "-s", "/var/lib/corosync/fdata")
			if out := c.Node(1).Exec("corosync-cmapctl", "-g", key); !strings.Contains(out, "= "+value) {
				t.Errorf("%s", out)
			}
		}
	})
}

// Three nodes, of which n3 is not in the nodelist until a reload adds it, and is
// taken out again while it is stopped:
//
//	n1 ---- br ---- n2
//	         |
//	       (n3)
func TestNodelistReload(t *testing.T) {
	t.Parallel()
	eachRing(t, func(t *testing.T, ds []Daemon) {
		c := New(t, Options{Nodes: 3, Listed: 2, Daemons: ds})
		c.Start(1, 2)
		c.WaitRing(formTimeout, 1, 2)
		c.RecordAll(Load{Rate: 200, Again: true}, 1, 2)
		c.WaitGroup(formTimeout)
		two, three := c.Opt, c.Opt
		three.Listed = 3
		expect := func(votes string, ids ...int) {
			t.Helper()
			c.Eventually(formTimeout, func() error {
				for _, id := range ids {
					st, err := c.Node(id).Status()
					if err != nil {
						return err
					}
					if st.Fields["Expected votes"] != votes {
						return fmt.Errorf("n%d expects %s votes, wanted %s", id, st.Fields["Expected votes"], votes)
					}
				}
				return nil
			})
		}
		set := func(o Options) {
			t.Helper()
			for _, n := range c.Nodes {
				if err := n.WriteConf(o.Conf()); err != nil {
					t.Fatal(err)
				}
			}
		}
		for range 2 {
			set(three)
			c.Node(1).Exec("corosync-cfgtool", "-R")
			expect("3", 1, 2)
			c.Start(3)
			c.WaitRing(formTimeout)
			expect("3", 1, 2, 3)
			c.WaitGroup(formTimeout)

			c.Node(3).Stop()
			c.WaitRing(formTimeout, 1, 2)
			set(two)
			c.Node(2).Exec("corosync-cfgtool", "-R")
			expect("2", 1, 2)
		}
		// A node that is not in the list any more is not listened to.
		set(three)
		if err := c.Node(1).WriteConf(two.Conf()); err != nil {
			t.Fatal(err)
		}
		if err := c.Node(2).WriteConf(two.Conf()); err != nil {
			t.Fatal(err)
		}
		c.Start(3)
		c.WaitRing(formTimeout, 3)
		c.WaitRing(formTimeout, 1, 2)
		c.Settle(formTimeout)
		c.Judge(history.Options{Settled: true})
	})
}

// Three nodes under load while the token timeout changes:  n1, n2, n3 on one switch
//
// A lower timeout must hold at once: a crash is seen accordingly.
func TestTokenReload(t *testing.T) {
	t.Parallel()
	eachRing(t, func(t *testing.T, ds []Daemon) {
		c := New(t, Options{Nodes: 3, Daemons: ds, TokenMS: 10000, Totem: []KV{{Key: "token_coefficient", Value: "0"}}})
		c.UpAndFormed(formTimeout)
		c.RecordAll(Load{Rate: 200, Again: true}, 1, 2)
		c.WaitGroup(formTimeout)
		o := c.Opt
		o.TokenMS = 1200
		for _, n := range c.Nodes {
			if err := n.WriteConf(o.Conf()); err != nil {
				t.Fatal(err)
			}
		}
		c.Node(3).Exec("corosync-cfgtool", "-R")
		for _, n := range c.Nodes {
			c.Eventually(formTimeout, func() error {
				if out := n.Exec("corosync-cmapctl", "-g", "runtime.config.totem.token"); !strings.Contains(out, "= 1200") {
					return fmt.Errorf("%s: %s", n.Name, out)
				}
				return nil
			})
		}
		begin := time.Now()
		c.Node(3).Kill()
		c.WaitRing(formTimeout, 1, 2)
		if took := time.Since(begin); took > 9*time.Second {
			t.Errorf("a crash was seen after %v with a token timeout of 1.2 s", took)
		}
		c.Settle(formTimeout)
		c.Judge(history.Options{Settled: true})
	})
}

// Three nodes on a network of large frames, with a node that still has small ones:
//
//	n1, n2 (netmtu 8900) ---- br, MTU 9000 ---- n3 (netmtu 1500)
//
// Each sends in its own size, and all take both.
func TestFrameSizes(t *testing.T) {
	t.Parallel()
	eachRing(t, func(t *testing.T, ds []Daemon) {
		SkipControl(t, ds...)
		c := New(t, Options{Nodes: 3, Daemons: ds, MTU: 9000, Totem: []KV{{Key: "netmtu", Value: "8900"}}})
		small := c.Opt
		small.Totem = []KV{{Key: "netmtu", Value: "1500"}}
		if err := c.Node(3).WriteConf(small.Conf()); err != nil {
			t.Fatal(err)
		}
		c.UpAndFormed(formTimeout)
		recs := c.RecordAll(Load{Rate: 100, Size: "64:100000", Again: true})
		c.WaitGroup(formTimeout)
		for _, r := range recs {
			r.WaitDelivered(300, formTimeout)
		}
		c.Partition([]int{1}, []int{2, 3})
		c.WaitRing(formTimeout, 1)
		c.WaitRing(formTimeout, 2, 3)
		c.Heal()
		c.WaitRing(formTimeout)
		c.WaitGroup(formTimeout)
		c.Settle(formTimeout)
		c.Judge(history.Options{Settled: true})
	})
}

// A node that two others do not list speaks to the multicast group that they are in. A token cannot reach it, so they go on without it, also
// when one of them has read the new list. When both have, all are one ring:
//
//	n1 ---- br ---- n2
//	         |
//	        n3 (lists all three)
func TestStrangerInTheGroup(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 3, Listed: 2, Transport: UDP, Daemon: GoDaemon(t)})
	c.Start(1, 2)
	ring := c.WaitRing(formTimeout, 1, 2)
	recs := c.RecordAll(Load{Rate: 200, Again: true}, 1, 2)
	c.WaitGroup(formTimeout)
	o := c.Opt
	o.Listed = 3
	if err := c.Node(3).WriteConf(o.Conf()); err != nil {
		t.Fatal(err)
	}
	c.Start(3)
	c.WaitRing(formTimeout, 3)
	for _, r := range recs {
		r.WaitDelivered(1000, 20*time.Second)
	}
	if now := c.WaitRing(time.Second, 1, 2); now != ring {
		t.Errorf("ring %s, was %s", now, ring)
	}
	for _, id := range []int{1, 2} {
		if err := c.Node(id).WriteConf(o.Conf()); err != nil {
			t.Fatal(err)
		}
		c.Node(id).Exec("corosync-cfgtool", "-R")
		if id == 1 {
			c.Node(1).WaitLog("node 2 receives no traffic from node 3", 0, formTimeout)
		}
	}
	c.WaitRing(formTimeout)
	c.Settle(formTimeout)
	c.Judge(history.Options{Settled: true})
}

// The file of n3 has the numbers of n1 and n3 the other way round. The others are not to be disturbed by a second node 1:
//
//	n1 ---- br ---- n2
//	         |
//	        n3 (says that it is node 1)
func TestMisnumberedNode(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{UDPU, UDP, Knet} {
		t.Run(transport, func(t *testing.T) {
			c := New(t, Options{Nodes: 3, Transport: transport, Daemon: GoDaemon(t)})
			c.Start(1, 2)
			ring := c.WaitRing(formTimeout, 1, 2)
			recs := c.RecordAll(Load{Rate: 200, Again: true}, 1, 2)
			c.WaitGroup(formTimeout)
			other := strings.NewReplacer("nodeid: 1\n", "nodeid: 3\n", "nodeid: 3\n", "nodeid: 1\n")
			if err := c.Node(3).WriteConf(other.Replace(c.Opt.Conf())); err != nil {
				t.Fatal(err)
			}
			c.Start(3)
			for _, r := range recs {
				r.WaitDelivered(1500, 20*time.Second)
			}
			if now := c.WaitRing(time.Second, 1, 2); now != ring {
				t.Errorf("ring %s, was %s", now, ring)
			}
			if log := c.Node(2).ReadLog(); transport != Knet && !strings.Contains(log, "Ignoring packets from 10.77.0.3: it identifies as node 1, but the nodelist has it as node 3") {
				t.Errorf("the log does not tell why node 3 is missing:\n%s", log)
			}
			c.Settle(formTimeout)
			c.Judge(history.Options{Settled: true})
		})
	}
}

// Three nodes under load through all faults, judged by what the group saw.
func TestHistories(t *testing.T) {
	t.Parallel()
	for _, tr := range harness.Pick(harness.Long, []string{UDP, Knet}, []string{UDPU, UDP, Knet}) {
		t.Run(tr, func(t *testing.T) {
			t.Parallel()
			eachDaemon(t, func(t *testing.T, d Daemon) {
				SkipControl(t, d)
				t.Parallel()
				c := New(t, Options{Nodes: 3, Transport: tr, Daemon: d})
				c.Tour(Load{Rate: 300, Size: "64:4000"})
			})
		})
	}
}

// A C daemon that ends in a way that it is known for is started again, as its unit would.
func TestKnownEnd(t *testing.T) {
	t.Parallel()
	Need(t, "corosync")
	// The handler of SIGABRT would write the blackbox, and wait for a disk that other tests keep busy.
	c := New(t, Options{Nodes: 1, Daemon: CDaemon(), Logging: []KV{{Key: "blackbox", Value: "off"}}})
	c.Start()
	first := c.WaitRing(15 * time.Second)
	n := c.Node(1)
	log, err := os.OpenFile(n.proc.Log, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(log, knownEnds[0].text)
	log.Close()
	n.proc.Signal(syscall.SIGABRT)
	if _, ended := n.proc.Wait(10 * time.Second); !ended {
		t.Fatal("the daemon runs on")
	}
	if next := c.WaitRing(15 * time.Second); next == first {
		t.Errorf("still ring %s", next)
	}
}
