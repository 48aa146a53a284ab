package incident

import (
	"encoding/json"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

const (
	// The token is overdue gapMargin after an idle ring would have returned it, and not before minGap.
	gapMargin = 100 * time.Millisecond
	minGap    = 750 * time.Millisecond
	// gapSilence is how long a node must fail to run or to reply, once the token is overdue.
	gapSilence = 120 * time.Millisecond
	// gapRound is the interval of the probes, and gapGrace how long they continue after the token has returned.
	gapRound = 30 * time.Millisecond
	gapGrace = 300 * time.Millisecond
)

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
	// replies has the time of each neighbour's first reply.
	replies map[uint32]clock.Instant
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
	justInTime := p.TokenAt != w.last.TokenAt && now.Sub(w.wakeAt) < gapSilence
	if due && !justInTime && w.current == nil && !w.last.Forming {
		w.current = &gap{
			// The empty range of rings makes earlier releases ignore the account.
			account: account{Gap: true, From: r.ring.Seq, To: r.ring.Seq, TokenSeq: w.last.TokenSeq.Uint32()},
			began:   w.wakeAt, latency: w.latency(), linksDown: r.linksDown() != "", replies: map[uint32]clock.Instant{},
		}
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
		r.probeGap(w.current)
	}
	if w.current != nil {
		return
	}
	// A busy ring moves the alarm only once per gapRound.
	switch at := p.TokenAt.Add(max(hold+gapMargin, minGap) + w.latency()); {
	case at <= now:
		w.wakeAt = 0
	case at.Sub(w.wakeAt).Abs() > gapRound:
		w.wake(at)
	}
}

// probeGap probes the neighbours until each has replied once, and reports a gap that has ended.
func (r *Recorder) probeGap(g *gap) {
	now, peers := r.env.Turns.Now(), neighbours(r.members, r.env.Self)
	if late := now.Sub(r.gaps.wakeAt); late >= gapSilence/2 && (g.ended == 0 || g.ended == now) {
		g.paused += late
	}
	if g.ended != 0 && now.Sub(g.ended) >= gapGrace {
		r.gaps.current, g.Facts = nil, r.gapFacts(g, peers)
		if msg, err := json.Marshal(g.account); err == nil && len(g.Facts) > 0 {
			r.env.Multicast(msg) // without capacity, this gap goes uncounted
		}
		return
	}
	next := gapRound
	if now.Sub(g.began) > gapGrace {
		next = max(gapGrace, r.roundInterval())
	}
	for _, peer := range peers {
		if g.replies[peer] == 0 && len(r.surveyed) == 0 { // a survey sends the same probes
			r.env.Network.Probe(totem.NodeID(peer), uint8(r.round-1), false) //nolint:gosec // an ID that the next survey ignores
		}
	}
	r.gaps.wake(now.Add(next))
}

func (r *Recorder) gapReply(from uint32) {
	if g := r.gaps.current; g != nil && g.replies[from] == 0 {
		g.replies[from] = r.env.Turns.Now()
	}
}

// gapFacts returns nothing if this node has seen no fault.
func (r *Recorder) gapFacts(g *gap, peers []uint32) (facts []fact) {
	switch length := g.ended.Sub(g.began); {
	case length < gapSilence:
		return nil
	case g.paused >= max(gapSilence, min(length/2, minGap)): // links may take longer to recover than the pause lasted
		return []fact{{Kind: factPaused, Node: r.env.Self, Millis: g.paused.Milliseconds()}}
	case g.linksDown && r.linksDown() == "":
		return []fact{{Kind: factInterface, Node: r.env.Self}}
	}
	limit, faulty := gapSilence+g.latency+g.paused, false
	if len(r.surveyed) > 0 {
		limit = max(limit, 2*r.roundInterval())
	}
	for _, peer := range peers {
		switch at := g.replies[peer]; {
		case at == 0: // upstream answers no probes on udp and udpu
		case at.Sub(g.began) >= limit:
			facts, faulty = append(facts, fact{Kind: factSilent, Node: r.env.Self, Peer: peer}), true
		default:
			facts = append(facts, fact{Kind: factReachable, Node: r.env.Self, Peer: peer})
		}
	}
	if !faulty {
		return nil
	}
	return facts
}
