package egress

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

const (
	large        = 128 << 10
	disabledLine = "Disabling UDP segmentation offload"
)

var faultyDrivers = map[string]func([][]byte) bool{
	"all":   func([][]byte) bool { return true },
	"equal": func(s [][]byte) bool { return len(s[0]) == len(s[len(s)-1]) },
}

// countSegmented repairs the driver of node 1, and returns how many segmented sends a load causes.
func (r *ring) countSegmented(l load) (n int) {
	r.t.Helper()
	r.members[0].host.DropSegmented(func([][]byte) bool { n++; return false })
	r.run(l, time.Minute)
	return n
}

func shortQueue(place string, limit int) func(*simnet.Host) {
	queues := map[string]simnet.Bottleneck{place: {Rate: 100 * megabit, Limit: limit}}
	return func(h *simnet.Host) { h.SetBottlenecks(queues["node"], queues["switch"]) }
}

func TestDriverDropsSegmentedSends(t *testing.T) {
	eachTransport(t, func(t *testing.T, transport string) {
		for name, drop := range faultyDrivers {
			t.Run(name, func(t *testing.T) {
				r := newRing(t, ringOptions{transport: transport, prepare: func(h *simnet.Host) { h.DropSegmented(drop) }})
				m := r.members[0]
				r.run(load{1, 60, large, 1}, 2*time.Second)
				if m.logged(disabledLine) != 1 || m.egress.Paced() {
					t.Fatalf("want one warning and no pacing, got:\n%s", &m.log)
				}
				if n := r.countSegmented(load{1, 10, large, 1}); n != 0 {
					t.Errorf("%d segmented sends after the warning", n)
				}
				r.world.RunFor(tuning.OffloadRetry)
				if r.countSegmented(load{1, 10, large, 1}) == 0 {
					t.Error("segmentation is not tried again")
				}
			})
		}
	})
}

// The commit token of this ring needs several knet fragments. Nothing reports its loss, so it must never be segmented.
func TestRingFormsWithFaultyDrivers(t *testing.T) {
	r := newRing(t, ringOptions{transport: "knet", nodes: 20, prepare: func(h *simnet.Host) {
		h.SetMTU(0, 576)
		h.DropSegmented(faultyDrivers["all"])
	}})
	r.run(load{1, 5, 2000, 1}, 2*time.Second)
}

func TestShortQueue(t *testing.T) {
	eachTransport(t, func(t *testing.T, transport string) {
		for _, place := range []string{"node", "switch"} {
			for _, limit := range []int{16000, 32000, 64000, 100000} {
				t.Run(fmt.Sprint(place, "/", limit), func(t *testing.T) {
					r := newRing(t, ringOptions{transport: transport, prepare: shortQueue(place, limit)})
					r.run(load{1, 5, large, 1}, 2*time.Second)
					r.run(load{3, 20, large, 16}, 6*time.Second) // two copies take 1.3 s on the wire
					if m := r.members[0]; m.logged(disabledLine) != 0 {
						t.Errorf("the driver is blamed:\n%s", &m.log)
					}
				})
			}
		}
	})
}

func TestShortQueueAndOtherFaults(t *testing.T) {
	for name, fault := range map[string]func(*ring){
		"faulty driver": func(r *ring) { r.members[0].host.DropSegmented(faultyDrivers["all"]) },
		"random loss":   func(r *ring) { r.net.SetConditions(simnet.Conditions{Delay: lan.Delay, Loss: 0.002}) },
	} {
		t.Run(name, func(t *testing.T) {
			r := newRing(t, ringOptions{transport: "knet", nodes: 8, prepare: shortQueue("node", 32000)})
			fault(r)
			r.run(load{1, 20, large, 4}, 20*time.Second)
		})
	}
}

// The membership changes before any node has learned a rate, so recovery has to carry the large frames.
func TestRecoveryThroughShortQueue(t *testing.T) {
	r := newRing(t, ringOptions{transport: "knet", prepare: shortQueue("node", 32000)})
	m := r.members[0]
	before := m.Ring()
	if err := m.Multicast("a", totem.Agreed, [][]byte{make([]byte, large)}); err != nil {
		t.Fatal(err)
	}
	r.world.RunUntil(time.Second, func() bool { return m.delivered == 1 })
	m.ForceGather()
	r.world.RunFor(3 * time.Second)
	if r.delivered() != 1 || m.Ring() == before || len(m.Members()) != 3 {
		t.Errorf("%d delivered, ring %v of %v:\n%s", r.delivered(), m.Ring(), m.Members(), &m.log)
	}
}

func TestPacingEndsWithItsCause(t *testing.T) {
	r := newRing(t, ringOptions{transport: "knet", prepare: shortQueue("node", 32000)})
	m := r.members[0]
	r.run(load{1, 20, large, 1}, 2*time.Second)
	m.host.SetBottlenecks(simnet.Bottleneck{}, simnet.Bottleneck{})
	r.world.RunFor(tuning.LongestHoldDown)
	if r.countSegmented(load{1, 100, large, 1}) == 0 {
		t.Error("segmentation has not resumed")
	}
	if m.logged("Pacing transmissions at 90 Mbit/s") != 1 || m.logged("no longer paced") != 1 {
		t.Errorf("log:\n%s", &m.log)
	}
}

// Without loss the controller costs no time. Random loss costs little more than without it, and leaves nothing behind.
func TestRandomLoss(t *testing.T) {
	eachTransport(t, func(t *testing.T, transport string) {
		for _, loss := range []float64{0, 0.002, 0.02} {
			t.Run(fmt.Sprint(loss), func(t *testing.T) {
				run := func(baseline bool) (*ring, time.Duration) {
					r, lossy := newRing(t, ringOptions{transport: transport, baseline: baseline}), lan
					lossy.Loss = loss
					r.net.SetConditions(lossy)
					return r, r.run(load{1, 100, large, 1}, time.Minute) + r.run(load{3, 30, large, 16}, time.Minute)
				}
				_, baseline := run(true)
				r, took := run(false)
				if loss == 0 && took != baseline || took > baseline*3/2 {
					t.Errorf("took %v, without the controller %v", took, baseline)
				}
				r.net.SetConditions(lan)
				r.world.RunFor(tuning.LongestHoldDown)
				m := r.members[0]
				if r.countSegmented(load{1, 100, large, 1}) == 0 || m.egress.Paced() || m.logged(disabledLine) != 0 {
					t.Errorf("the fast path is off:\n%s", &m.log)
				}
				if n := m.logged("Retransmit List"); n > int(took/time.Second)+2 {
					t.Errorf("%d retransmit lines in %v", n, took)
				}
			})
		}
	})
}

// An outage looks like the shortest queue. At the lowest rate, a visit sends less than minBurst.
func TestPacingEndsAfterOutage(t *testing.T) {
	eachTransport(t, func(t *testing.T, transport string) {
		r := newRing(t, ringOptions{transport: transport, nodes: 4})
		c := r.members[0].egress
		c.rate = rateControl{step: len(rates) - 1}
		c.pacer.rate = c.rate.rate()
		if r.run(load{1, 100, large, 1}, 10*time.Second); c.Paced() {
			t.Errorf("the rate is still %d Mbit/s", rates[c.rate.step])
		}
	})
}

func TestPacingAfterMembersLeave(t *testing.T) {
	const lowest, members = len(rates) - 1, 5
	for name, c := range map[string]struct {
		rate      rateControl
		remaining int
		paced     bool
	}{
		"no rate has worked":     {rateControl{step: lowest}, 4, false},
		"nobody has left":        {rateControl{step: lowest}, members, true},
		"this node was excluded": {rateControl{step: lowest}, 1, true},
		"the rate works":         {rateControl{step: lowest, delivered: 1}, 4, true},
		"a lower rate works":     {rateControl{step: lowest - 1, probing: true}, 4, true},
	} {
		t.Run(name, func(t *testing.T) {
			e := newRing(t, ringOptions{transport: "knet", nodes: members}).members[0].egress
			e.rate, e.pacer.rate = c.rate, c.rate.rate()
			e.NewRing()
			if e.Visit(seq.Num{}, c.remaining, time.Second); e.Paced() != c.paced {
				t.Errorf("the rate is %d Mbit/s", rates[e.rate.step])
			}
		})
	}
}
