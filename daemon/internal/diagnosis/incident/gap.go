package incident

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// gapStep is the resolution with which a gap is followed.
func gapStep() time.Duration { return tuning.GapSilence / 4 }

// gapWatch collects this node's evidence about each gap in the token's rotation. Most gaps are too short to be incidents.
type gapWatch struct {
	alarm  clock.Alarm
	wakeAt clock.Instant
	last   srp.Progress
	// rotations are the last two, without the hold. The shorter one is the ring's latency.
	rotations [2]time.Duration
	current   *gap
}

type gap struct {
	account
	began, ended clock.Instant
	latency      time.Duration
	// paused is the time for which this daemon has overslept.
	paused    time.Duration
	linksDown bool
	// waited has the time from the first probe of each neighbour to its first response, or 0 until then.
	waited map[totem.NodeID]time.Duration
}

func (w *gapWatch) wake(at clock.Instant) {
	w.wakeAt = at
	w.alarm.Set(at)
}

func (w *gapWatch) latency() time.Duration { return min(w.rotations[0], w.rotations[1]) }

// watchGap runs at the end of every iteration of the loop.
func (r *Recorder) watchGap(p srp.Progress) {
	w, now, hold := &r.gaps, r.env.Turns.Now(), r.timeouts.Hold
	if r.env.Network == nil || len(r.members) < 2 {
		return
	}
	due := w.wakeAt != 0 && now >= w.wakeAt
	justInTime := p.TokenAt != w.last.TokenAt && now.Sub(w.wakeAt) < tuning.GapSilence
	if due && !justInTime && w.current == nil && !w.last.Forming {
		w.current = &gap{
			// The empty range of rings makes earlier releases ignore the account.
			account: account{Gap: true, From: r.ring.Seq, To: r.ring.Seq, TokenSeq: w.last.TokenSeq.Uint32()},
			began:   w.wakeAt, latency: w.latency(), linksDown: r.linksDown() != "", waited: map[totem.NodeID]time.Duration{},
		}
		for _, peer := range neighbours(r.members, r.env.Self) {
			w.current.waited[totem.NodeID(peer)] = 0
		}
		r.requestProbes()
	}
	if rotation := p.TokenAt.Sub(w.last.TokenAt); rotation > 0 {
		if rotation >= hold {
			rotation -= hold
		}
		w.rotations = [2]time.Duration{rotation, w.rotations[0]}
		if w.current != nil && w.current.ended == 0 && !p.Forming {
			w.current.ended = now
		}
	}
	if w.last = p; due && w.current != nil {
		r.followGap(w.current)
	}
	if w.current != nil {
		return
	}
	// A busy ring moves the alarm only once per step.
	switch at := p.TokenAt.Add(max(hold+tuning.UrgentPing, tuning.ShortestGap) + w.latency()); {
	case at <= now:
		w.wakeAt = 0
	case at.Sub(w.wakeAt).Abs() > gapStep():
		w.wake(at)
	}
}

// followGap notes when the neighbours respond, and reports a gap that has ended.
func (r *Recorder) followGap(g *gap) {
	now, m := r.env.Turns.Now(), r.env.Monitor
	if late := m.Pause.Since(r.gaps.wakeAt); late >= tuning.GapSilence/2 && (g.ended == 0 || g.ended == now) {
		g.paused += late
	}
	for peer, waited := range g.waited {
		// The detector's probes from just before count too, because the next round may follow the end of the fault.
		g.waited[peer] = cmp.Or(waited, m.Path(peer).Silence(g.began.Add(-m.Interval), now))
	}
	if g.ended == 0 || now.Sub(g.ended) < max(tuning.ProbeAfter, 2*m.Interval) {
		r.gaps.wake(now.Add(gapStep()))
		return
	}
	r.gaps.current, g.Facts = nil, r.gapFacts(g)
	r.requestProbes()
	if msg, err := json.Marshal(g.account); err == nil && len(g.Facts) > 0 {
		r.env.Multicast(msg) // without capacity, this gap goes uncounted
	}
}

// gapFacts returns nothing if this node has seen no fault.
func (r *Recorder) gapFacts(g *gap) (facts []fact) {
	switch length := g.ended.Sub(g.began); {
	case length < tuning.GapSilence:
		return nil
	case g.paused >= max(tuning.GapSilence, min(length/2, tuning.ShortestGap)): // links may take longer to recover than the pause lasted
		return []fact{{Kind: factPaused, Node: r.env.Self, Millis: g.paused.Milliseconds()}}
	case g.linksDown && r.linksDown() == "":
		return []fact{{Kind: factInterface, Node: r.env.Self}}
	}
	faulty := false
	for _, peer := range slices.Sorted(maps.Keys(g.waited)) {
		switch waited := g.waited[peer]; {
		case waited == 0: // upstream answers no probes on udp and udpu
		case waited >= tuning.GapSilence+g.latency+g.paused:
			facts, faulty = append(facts, fact{Kind: factSilent, Node: r.env.Self, Peer: uint32(peer)}), true
		default:
			facts = append(facts, fact{Kind: factReachable, Node: r.env.Self, Peer: uint32(peer)})
		}
	}
	if !faulty {
		return nil
	}
	return facts
}
