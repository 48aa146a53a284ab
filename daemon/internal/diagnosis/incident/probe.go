package incident

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// maxSurveys bounds those that run at a time.
const maxSurveys = 4

// survey follows the monitor's record of a few paths during one outage.
type survey struct {
	began clock.Instant
	paths []*path
	done  bool
}

type path struct {
	peer totem.NodeID
	// rejected is the peer's counter of invalid packets at the start, and rejectedEarly says that it grew at once.
	rejected      uint64
	rejectedEarly bool
	refused       time.Time
}

// neighbours returns the members before and after self on the ring. Every member is somebody's neighbour, so the ring as
// a whole probes each path of the token in both directions, and no node more than two.
func neighbours(members []uint32, self uint32) []uint32 {
	i, n := slices.Index(members, self), len(members)
	if i < 0 || n < 2 {
		return nil
	}
	return slices.Compact([]uint32{members[(i+n-1)%n], members[(i+1)%n]})
}

// classify returns what the probes from began to now show of a path, if anything. Those that were merely delayed count as answered.
func classify(f fact, record *pathmon.Path, began, now clock.Instant) (fact, bool) {
	h := record.Within(record.Since(began))
	lost := record.Lost(now) & h.Sent
	bursts, run, longest := 0, 0, 0
	for slot := pathmon.Bits(1) << (pathmon.Slots - 1); slot != 0; slot >>= 1 {
		if lost&slot != 0 {
			run++
			longest = max(longest, run)
		} else if h.Arrived&slot != 0 && run > 0 {
			bursts, run = bursts+1, 0
		}
	}
	sent, answered, silence := (lost | h.Arrived).Count(), h.Arrived.Count(), (lost >> h.Arrived.Span()).Count()
	// A run of losses that chance does not explain is an outage, whatever else is lost around it.
	rate := float64(lost.Count()-longest) / float64(max(sent-longest, 1))
	random := math.Pow(rate, float64(longest))*float64(answered) > 1e-3
	heavy := 10*lost.Count() >= max(sent, 1)
	switch late, small := h.Late.Count(), h.Small.Arrived.Count(); {
	case !heavy && (late >= 2*tuning.Streak || late >= tuning.Streak && h.Answered == 0): // a paused peer sends all responses at once
		f.Kind, f.Millis = factSlow, record.RTT.Smoothed.Milliseconds()
	case h.Full.Arrived == 0 && small >= max(tuning.Streak, h.Small.Sent.Count()/2):
		f.Kind, f.Sent = factBlackHole, small
	case bursts >= 3 && random && heavy && lost.Span() > h.Sent.Span()*3/4:
		f.Kind, f.Sent, f.Answered = factLoss, sent, answered
	case bursts >= 3 || bursts > 0 && run > 0 && answered <= tuning.Streak:
		f.Kind, f.Sent, f.Answered = factErratic, sent, answered
	case silence >= tuning.Streak:
		f.Kind, f.Millis = factSilent, record.SentAt(max(h.Arrived.Span()-1, 0)).Sub(began).Milliseconds()
	case silence == 0 && answered > 0 && h.Answered.Count() >= sent-1:
		f.Kind = factReachable
	}
	return f, f.Kind != ""
}

// startSurvey begins to probe the paths to peers for an outage.
func (r *Recorder) startSurvey(o *outage, peers []uint32) {
	if o.survey != nil || r.env.Network == nil || len(peers) == 0 || len(r.surveyed) >= maxSurveys {
		return
	}
	o.survey = &survey{began: r.env.Turns.Now()}
	for _, id := range peers {
		o.survey.paths = append(o.survey.paths, &path{peer: totem.NodeID(id), rejected: r.env.Network.Peer(totem.NodeID(id)).Rejected})
	}
	r.surveyed = append(r.surveyed, o)
	r.requestProbes()
}

// requestProbes follows each start and end of a survey or gap.
func (r *Recorder) requestProbes() {
	var peers []totem.NodeID
	for _, o := range r.surveyed {
		for _, p := range o.survey.paths {
			peers = append(peers, p.peer)
		}
	}
	if g := r.gaps.current; g != nil {
		peers = slices.AppendSeq(peers, maps.Keys(g.waited))
	}
	slices.Sort(peers)
	r.env.Monitor.Request(r.env.Turns.Now(), pathmon.Diagnosis, slices.Compact(peers), min(len(peers), 1)*math.MaxInt)
	r.env.Requested()
}

// followSurveys runs after each round of probes. A survey ends when it fills the record, or sooner if the rounds are slow.
func (r *Recorder) followSurveys() {
	for _, o := range slices.Clone(r.surveyed) {
		s := o.survey
		rounds := r.env.Monitor.Path(s.paths[0].peer).Since(s.began).Count()
		switch {
		case rounds <= pathmon.Slots/4:
			for _, p := range s.paths {
				r.observePeer(o, p)
			}
		case rounds == pathmon.Slots || r.env.Turns.Now().Sub(s.began) >= tuning.LongestWait/2:
			r.surveyed, s.done = slices.DeleteFunc(r.surveyed, func(other *outage) bool { return other == o }), true
			r.endSurvey(o)
			r.requestProbes()
		}
	}
}

// observePeer notes what the transport has seen of a peer early in the outage. Later events cannot have caused it.
func (r *Recorder) observePeer(o *outage, p *path) {
	seen := r.env.Network.Peer(p.peer)
	p.rejectedEarly = p.rejectedEarly || seen.Rejected > p.rejected
	if seen.RefusedAt >= o.began && p.refused.IsZero() {
		p.refused = r.wall(seen.RefusedAt)
	}
}

// surveyFacts returns the results so far. Before the survey is done, those are only silence and rejected packets.
func (r *Recorder) surveyFacts(s *survey) (facts []fact) {
	for _, p := range s.paths {
		pair := fact{Node: r.env.Self, Peer: uint32(p.peer)}
		record, now := r.env.Monitor.Path(p.peer), r.env.Turns.Now()
		f, ok := classify(pair, record, s.began, now)
		if !s.done {
			f, ok = pair, record.Arrived&record.Since(s.began) == 0
			f.Kind, f.Millis = factSilent, now.Sub(s.began).Milliseconds()
		}
		if ok {
			facts = append(facts, f)
		}
		if seen := r.env.Network.Peer(p.peer); f.Kind == factSilent && p.rejectedEarly && seen.Rejected >= p.rejected+3 {
			f = pair
			f.Kind, f.Text = factRejected, seen.Reason
			facts = append(facts, f)
		}
		if !p.refused.IsZero() {
			pair.Kind, pair.Time = factRefused, p.refused
			facts = append(facts, pair)
		}
	}
	return facts
}
