package pathmon

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

func monitorOf(nodes int) (m *Monitor, peers []totem.NodeID) {
	for id := totem.NodeID(2); int(id) <= nodes; id++ {
		peers = append(peers, id)
	}
	return &Monitor{Schedule: NewSchedule(0, nodes, 300*ms, 660*ms)}, peers
}

func (m *Monitor) step() (clock.Instant, []Probe) {
	now := m.Next()
	m.Begin(now)
	return now, m.Send(now)
}

func TestAllReadersShareTheBudget(t *testing.T) {
	for _, nodes := range []int{2, 3, 10, 11, 32, 128, totem.MaxNodes} {
		for active := 1; active < 1<<readers; active++ {
			m, peers := monitorOf(nodes)
			for r := range readers {
				m.Request(start, r, peers, active>>r&1*math.MaxInt)
			}
			sent := 0
			for range Slots {
				_, probes := m.step()
				sent += len(probes)
			}
			if rate := float64(sent*max(nodes, tuning.ProbeGroup)) / m.Next().Sub(start).Seconds(); rate == 0 || int(rate) > tuning.ProbeBudget {
				t.Errorf("%d nodes, readers %03b: %.0f probes per second", nodes, active, rate)
			}
		}
	}
}

// The detector converts rounds to time.
func TestOtherReadersDoNotChangeTheInterval(t *testing.T) {
	m, peers := monitorOf(32)
	for r := range readers {
		m.Request(start, r, peers, Slots)
	}
	for range Slots {
		if now, _ := m.step(); m.Next().Sub(now) > m.Interval*5/4 || m.Next().Sub(now) < m.Interval*3/4 {
			t.Fatalf("a round takes %v, and the interval is %v", m.Next().Sub(now), m.Interval)
		}
	}
	if _, probes := m.step(); len(probes) > 0 || m.Next() != clock.Never {
		t.Errorf("probes %v without a request", probes)
	}
}

func TestResponsesReachTheirWindow(t *testing.T) {
	m, peers := monitorOf(3)
	m.Request(start, Diagnosis, peers, 3*Slots)
	for range 3 * Slots {
		now, probes := m.step()
		for _, p := range slices.DeleteFunc(probes, func(p Probe) bool { return p.To == 3 && p.Full }) {
			if !p.Paired {
				p.ID = m.Widen(p.ID%32, 32)
			}
			m.Responded(now.Add(ms), p.To, p.ID, p.Full)
		}
	}
	for id, full := range map[totem.NodeID]int{2: Slots / tuning.PairEvery, 3: 0} {
		if p := m.Path(id); p.Answered.Count() != Slots || p.Small.Arrived.Count() != Slots/tuning.PairEvery || p.Full.Arrived.Count() != full {
			t.Errorf("node %d: %+v", id, p.History)
		}
	}
}

func TestNewMeasurementForgetsTheRoundTrip(t *testing.T) {
	m, peers := monitorOf(2)
	for i, took := range []time.Duration{ms, 300 * ms} {
		m.Request(start.Add(time.Duration(i)*time.Minute), Route, peers, 1)
		now, probes := m.step()
		m.Responded(now.Add(took), 2, probes[0].ID, false)
		if m.step(); m.Path(2).RTT.Min != took || m.Path(2).Queued != 0 {
			t.Errorf("a round trip of %v gives %+v", took, m.Path(2).RTT)
		}
	}
}
