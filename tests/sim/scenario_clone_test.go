//go:build system

package sim

import (
	"bytes"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/seed"
)

func onEachTransport(t *testing.T, test func(t *testing.T, p Plan)) {
	for _, name := range []string{"knet", "udpu", "udp"} {
		t.Run(name, func(t *testing.T) {
			p := quiet(3)
			p.Transport, p.Guardians = name, true
			p.ClientStep, p.SpyEvery = 200*time.Millisecond, 100*time.Millisecond
			test(t, p)
		})
	}
}

// undisturbed requires that the ring survives an action and the time after it.
func undisturbed(t *testing.T, c *Cluster, what string, d time.Duration, action func()) {
	t.Helper()
	before := c.configurations
	action()
	c.run(d)
	if c.configurations != before || !c.formed() {
		t.Errorf("%s: %d configurations: %s", what, c.configurations-before, c.states())
	}
}

func duplicateOf(observer, h *host) netip.Addr {
	return observer.proc.end.(interface{ Inspector() transport.Inspector }).Inspector().Peer(h.id).Duplicate
}

// restartQuickly kills a daemon and starts it again. The ring must form well before any timeout.
func restartQuickly(t *testing.T, c *Cluster, h *host) {
	t.Helper()
	h.proc.kill("kill")
	c.run(10 * time.Millisecond)
	h.boot()
	start := c.world.Now()
	if !c.runUntil(500*time.Millisecond, c.formed) {
		t.Errorf("%v has not rejoined: %s", h, c.states())
	}
	t.Logf("%v rejoined in %v", h, c.world.Now().Sub(start))
}

func TestClonedNodeStaysAMember(t *testing.T) {
	for _, variant := range []string{"same address", "other address", "unlisted allowed"} {
		t.Run(variant, func(t *testing.T) {
			onEachTransport(t, func(t *testing.T, p Plan) {
				if allow := "block_unlisted_ips: no"; variant == "unlisted allowed" {
					p.Own = []string{allow, allow, allow}
				}
				scenario(t, p, func(c *Cluster) { cloneComesAndGoes(t, c, variant == "same address") })
			})
		})
	}
}

func cloneComesAndGoes(t *testing.T, c *Cluster, sameAddress bool) {
	observer, original := c.hosts[0], c.hosts[1]
	var twin *host
	undisturbed(t, c, "the clone starts", 6*time.Second, func() { twin = c.clone(original, sameAddress) })
	if from := duplicateOf(observer, original); !from.IsValid() || (from == addrOf(original.id, 0)) != sameAddress {
		t.Errorf("the duplicate is reported at %v", from)
	}
	restartQuickly(t, c, c.hosts[2])
	restartQuickly(t, c, original)
	undisturbed(t, c, "the clone stops", 3*time.Second, func() { twin.c.leave(twin, &Fault{}) })
	twin.stored = original.stored
	undisturbed(t, c, "the clone starts again", time.Second, twin.reboot)
	undisturbed(t, c, "the clone crashes", 17*time.Second, func() {
		notifier := twin.proc.guardian
		twin.proc.kill("kill")
		notifier.speak()
	})
	if from := duplicateOf(observer, original); from.IsValid() {
		t.Errorf("a duplicate is still reported at %v", from)
	}
}

// The clone receives some of the original's traffic. knet reaches the original on the other link.
func TestCloneTakesOverOneLink(t *testing.T) {
	p := quiet(3)
	p.Transport, p.Links = "knet", 2
	scenario(t, p, func(c *Cluster) {
		undisturbed(t, c, "the clone starts", 10*time.Second, func() {
			twin := c.clone(c.hosts[1], true)
			for _, peer := range c.hosts {
				twin.card.Attract(peer.card, 0)
			}
			(&episode{Cluster: c}).removeAtEnd(twin, c.hosts[1])
		})
	})
}

// All that a daemon has sent to one peer, from its first JOIN to its crash notification, arrives again after its restart.
func TestPacketsOfAnEarlierRun(t *testing.T) {
	onEachTransport(t, func(t *testing.T, p Plan) {
		scenario(t, p, func(c *Cluster) {
			peer, h := c.hosts[0], c.hosts[1]
			late := replayer(h, peer)
			c.net.Network.Tap(func(w simnet.Way, datagram []byte) {
				if totem.NodeID(w.From) == h.id && totem.NodeID(w.To) == peer.id {
					late.datagrams = append(late.datagrams, bytes.Clone(datagram))
				}
			})
			restartQuickly(t, c, h)
			c.run(300 * time.Millisecond)
			c.net.Tap(c.tap)
			notifier := h.proc.guardian
			restartQuickly(t, c, h)
			undisturbed(t, c, "late packets", time.Second, func() { late.speak(); notifier.speak() })
			lateNotificationInGather(t, c, notifier)
			if from := duplicateOf(peer, h); from.IsValid() {
				t.Errorf("a duplicate is reported at %v", from)
			}
		})
	})
}

// lateNotificationInGather repeats a crash notification of node 2 while nodes 1 and 2 wait for node 3.
func lateNotificationInGather(t *testing.T, c *Cluster, notifier *guardian) {
	peer := c.hosts[0]
	c.cutAll(c.hosts[2], true, true, true)
	c.runUntil(c.bound(), func() bool { return !peer.serves() })
	notifier.speak()
	if c.runUntil(3*time.Second, func() bool { return len(peer.proc.spy.nodes) == 1 }) {
		t.Errorf("the late notification has evicted %v", notifier.h)
	}
}

func TestCloneDoesNotStallTheOthers(t *testing.T) {
	first, count := seed.Range(t, 0, 4)
	for seed := first; seed < first+count; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := fiveMinutes(seed, 3+2*int(seed/9%2), 200, fault.Fault{Kind: fault.Clone, Node: 1 + int(seed/3%3), SameAddress: true})
			s.Transport = []string{"knet", "udpu", "udp"}[seed%3]
			available(t, s)
		})
	}
}

// The C daemon has no incarnation, so only the ring sequence number shows that its LEAVE is old.
func TestLateLeaveOfACNode(t *testing.T) {
	p := quiet(3)
	p.CRules = []int{2}
	scenario(t, p, func(c *Cluster) {
		h := c.hosts[1]
		leave := wire.Join{SystemFrom: h.id, RingSeq: h.proc.spy.ring.Seq, Proc: []totem.NodeID{1, 3}, Failed: []totem.NodeID{h.id}}
		restartQuickly(t, c, h)
		lateNotificationInGather(t, c, replayer(h, c.hosts[0], leave.Append(nil)))
	})
}

// replayer sends datagrams from a host's address, as a crash notifier does.
func replayer(from, to *host, datagrams ...[]byte) *guardian {
	way := net.Way{From: addrOf(from.id, 0), To: netip.AddrPortFrom(addrOf(to.id, 0), 5405)}
	return &guardian{h: from, datagrams: datagrams, ways: []net.Way{way}}
}

// An old image of the representative takes over its address. The original and the clone then form rings at the same time.
func TestCloneBesideAQuorumDevice(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		s := fiveMinutes(seed, 2+int(seed%4), 200, fault.Fault{})
		s.Transport, s.Device = []string{"knet", "udpu"}[seed/4%2], faults.LMS
		c := New(seed, scenarioPlan(s), Options{LogLevel: -1})
		c.Start()
		c.runUntil(c.bound(), c.formed)
		c.startQnetd(s.Device)
		c.run(time.Second)
		original, peer := c.hosts[0].proc, c.hosts[1].proc
		var quorate bool
		original.watcher.notify = func(e ipcmsg.QuorumV1QuorumEvent) { quorate = quorate || e.Quorate && len(e.View) == 1 }
		c.attractAll(c.cloneAt(original.h, true, 0))
		c.run(s.FailureTimeout() + 2*time.Second)
		before := peer.node.Driver().Stats().SRP.OrfTokenRx + original.node.Driver().Stats().SRP.OrfTokenRx
		c.run(10 * time.Second)
		if tokens := peer.node.Driver().Stats().SRP.OrfTokenRx + original.node.Driver().Stats().SRP.OrfTokenRx - before; tokens > 2000 {
			t.Errorf("seed %d: %d tokens while the nodes wait for the device", seed, tokens)
		}
		c.run(40 * time.Second)
		if len(peer.spy.nodes) != s.Nodes || len(original.spy.nodes) != 1 {
			t.Errorf("seed %d: the clone has not replaced the original: %s", seed, c.states())
		} else if quorate {
			t.Errorf("seed %d: rings %v and %v both have quorum", seed, original.spy.ring, peer.spy.ring)
		}
	}
}
