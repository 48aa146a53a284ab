package incident

import (
	"math"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

// A survey sends a small probe in each round, and a large one in every largeEvery-th. It ends after replyRounds more,
// or, if replies are slow, at the latest when the probe IDs repeat.
const (
	probeRounds = 128
	replyRounds = 16
	maxRounds   = 256
	largeEvery  = 4
	maxSurveys  = 4
)

// roundInterval makes a survey last about three token timeouts, and so outlast the detection of a failure.
// A large ring takes longer, so that its members together send at most 2000 probes per second. Concurrent surveys share rounds.
func (r *Recorder) roundInterval() time.Duration {
	if len(r.surveyed) > 0 {
		return r.surveyed[0].survey.interval
	}
	const perMember = 1250 * time.Microsecond // 2.5 probes in each round
	return max(min(r.timeouts.Token/48, 50*time.Millisecond), 10*time.Millisecond, time.Duration(len(r.members))*perMember)
}

// survey probes the paths to a few peers during one outage.
type survey struct {
	first    int // the recorder's round at its start
	rounds   int
	interval time.Duration
	paths    []*path
	done     bool
}

type path struct {
	peer         totem.NodeID
	small, large [probeRounds]bool // answered
	prompt       int               // small probes that were answered within replyRounds
	// slowest is the longest round trip, in rounds. lateRounds counts the rounds in which late replies arrived, the last one
	// being lateAt; a peer that resumes after a pause sends all at once.
	slowest, lateRounds, lateAt int
	// rejected is the peer's counter of invalid packets at the start, and rejectedEarly says that it grew at once.
	rejected      uint64
	rejectedEarly bool
	refused       time.Time
}

// complete reports whether no more replies are expected.
func (s *survey) complete() bool {
	return s.rounds >= maxRounds ||
		s.rounds >= probeRounds+replyRounds && !slices.ContainsFunc(s.paths, func(p *path) bool { return p.inFlight(s.first, s.rounds) })
}

// inFlight reports whether an unanswered probe is younger than twice the longest round trip.
func (p *path) inFlight(first, rounds int) bool {
	for round := max(rounds-2*p.slowest, 0); round < probeRounds; round++ {
		if !p.small[round] || (first+round)%largeEvery == 0 && !p.large[round] {
			return true
		}
	}
	return false
}

// reply records the reply to the probe of the round whose low byte is id.
func (s *survey) reply(from totem.NodeID, id uint8, large bool) {
	round := int(id - uint8(s.first))
	for _, p := range s.paths {
		switch {
		case p.peer != from || round >= min(s.rounds, probeRounds):
			continue
		case large:
			p.large[round] = true
		default:
			if !p.small[round] && s.rounds-round <= replyRounds {
				p.prompt++
			}
			p.small[round] = true
		}
		if p.slowest = max(p.slowest, s.rounds-round); s.rounds-round > replyRounds && p.lateAt != s.rounds {
			p.lateRounds, p.lateAt = p.lateRounds+1, s.rounds
		}
	}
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

// classify returns what the replies show of a path, if anything. Probes that were merely delayed count as answered.
func (p *path) classify(self uint32, first int, interval time.Duration) (fact, bool) {
	f := fact{Node: self, Peer: uint32(p.peer), Sent: probeRounds}
	bursts, run, longest := 0, 0, 0
	for _, answered := range p.small {
		if !answered {
			run++
			longest = max(longest, run)
			continue
		}
		if f.Answered++; run > 0 {
			bursts++
		}
		run = 0
	}
	lost, silence := probeRounds-f.Answered, slices.Index(p.small[:], true)
	if silence < 0 {
		silence = probeRounds
	}
	// A run of losses that chance does not explain is an outage, whatever else is lost around it.
	rate := float64(lost-longest) / float64(max(probeRounds-longest, 1))
	random := math.Pow(rate, float64(longest))*float64(f.Answered) > 1e-3
	switch tried := p.largeTried(first); {
	case p.lateRounds >= replyRounds && (10*lost < probeRounds || p.inFlight(first, maxRounds)):
		f.Kind, f.Millis = factSlow, (time.Duration(p.slowest) * interval).Milliseconds()
	case tried >= 8 && bursts < 3 && !slices.Contains(p.large[:], true):
		f.Kind, f.Sent, f.Answered = factBlackHole, tried, 0
	case bursts >= 3 && random && 10*lost >= probeRounds && slices.Contains(p.small[:probeRounds/8], false):
		f.Kind = factLoss
	case bursts >= 3:
		f.Kind = factErratic
	case silence >= 8:
		f.Kind, f.Millis, f.Sent, f.Answered = factSilent, (time.Duration(silence) * interval).Milliseconds(), 0, 0
	case silence == 0 && p.prompt >= probeRounds-2:
		f.Kind, f.Sent, f.Answered = factReachable, 0, 0
	}
	return f, f.Kind != ""
}

// largeTried counts the large probes that were sent while small ones got through.
func (p *path) largeTried(first int) (count int) {
	for round, answered := range p.small {
		if answered && (first+round)%largeEvery == 0 {
			count++
		}
	}
	return count
}

// startSurvey begins to probe the paths to peers for an outage.
func (r *Recorder) startSurvey(o *outage, peers []uint32) {
	if o.survey != nil || r.env.Network == nil || len(peers) == 0 || len(r.surveyed) >= maxSurveys {
		return
	}
	o.survey = &survey{first: r.round, interval: r.roundInterval()}
	for _, id := range peers {
		o.survey.paths = append(o.survey.paths, &path{peer: totem.NodeID(id), rejected: r.env.Network.Peer(totem.NodeID(id)).Rejected})
	}
	if r.surveyed = append(r.surveyed, o); len(r.surveyed) == 1 {
		r.probeAlarm.Set(r.env.Turns.Now())
	}
}

// probe runs one round of all surveys. They share the probes to a peer.
func (r *Recorder) probe() {
	var peers []totem.NodeID
	for _, o := range r.surveyed {
		for _, p := range o.survey.paths {
			if o.survey.rounds < probeRounds && !slices.Contains(peers, p.peer) {
				peers = append(peers, p.peer)
			}
			r.observePeer(o, p)
		}
		o.survey.rounds++
	}
	for _, peer := range peers {
		r.env.Network.Probe(peer, uint8(r.round), false)
		if r.round%largeEvery == 0 {
			r.env.Network.Probe(peer, uint8(r.round), true)
		}
	}
	r.round++
	for len(r.surveyed) > 0 && r.surveyed[0].survey.complete() {
		o := r.surveyed[0]
		r.surveyed, o.survey.done = r.surveyed[1:], true
		r.endSurvey(o)
	}
	if len(r.surveyed) > 0 {
		r.probeAlarm.Set(r.env.Turns.Now().Add(r.roundInterval()))
	}
}

// observePeer notes what the transport has seen of a peer early in the outage. Later events cannot have caused it.
func (r *Recorder) observePeer(o *outage, p *path) {
	if o.survey.rounds > probeRounds/4 {
		return
	}
	seen := r.env.Network.Peer(p.peer)
	p.rejectedEarly = p.rejectedEarly || seen.Rejected > p.rejected
	if seen.RefusedAt >= o.began && p.refused.IsZero() {
		p.refused = r.wall(seen.RefusedAt)
	}
}

func (r *Recorder) probeReply(from totem.NodeID, id uint8, large bool) {
	r.gapReply(uint32(from))
	for _, o := range r.surveyed {
		o.survey.reply(from, id, large)
	}
}

// surveyFacts returns the results so far. Before the survey is done, those are only silence and rejected packets.
func (r *Recorder) surveyFacts(s *survey) (facts []fact) {
	for _, p := range s.paths {
		pair := fact{Node: r.env.Self, Peer: uint32(p.peer)}
		f, ok := p.classify(r.env.Self, s.first, s.interval)
		if !s.done {
			f, ok = pair, !slices.Contains(p.small[:], true)
			f.Kind, f.Millis = factSilent, (time.Duration(s.rounds) * s.interval).Milliseconds()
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
