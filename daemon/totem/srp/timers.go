package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// timer names a deadline.
type timer uint8

const (
	timerToken      timer = iota // token loss
	timerWarning                 // token overdue: only a line in the log
	timerRetransmit              // the last token is sent again
	timerHold                    // end of a token hold at the representative
	timerJoin                    // next JOIN in GATHER
	timerSendJoin                // delay of a JOIN (send_join)
	timerConsensus               // GATHER does not wait any longer for who is silent
	timerMerge                   // MERGE_DETECT on an idle ring
	timerPause                   // a pause of the process makes it overdue
	timerHeartbeat               // token loss, heartbeat variant
	timerCall                    // next sign of life where not all hear each other
	timerSilence                 // next step of silence_timeout
	timerCancel                  // a TOKEN_HOLD_CANCEL is repeated
	timerProbe                   // next round of the probes that find the cause of a stall
	timerFast                    // retransmits the last token, ahead of timerRetransmit
	timerRequest                 // a request to the sequencer is repeated
	timerRepair                  // missing messages are requested directly
	timerCopy                    // the last token is sent a second time
	numTimers
)

// timers are deadlines; clock.Never means stopped.
type timers [numTimers]clock.Instant

func (t *timers) stopAll() {
	for i := range t {
		t[i] = clock.Never
	}
}

func (t *timers) stop(which timer) { t[which] = clock.Never }

// advance starts a timer, unless it expires earlier already.
func (t *timers) advance(which timer, at clock.Instant) { t[which] = min(t[which], at) }

func (t *timers) running(which timer) bool { return t[which] != clock.Never }

func (t *timers) earliest() (timer, clock.Instant) {
	first, at := timer(0), clock.Never
	for i, d := range t {
		if d < at {
			first, at = timer(i), d
		}
	}
	return first, at
}

func (m *Machine) start(which timer, d time.Duration) { m.timers[which] = m.now.Add(d) }

// startToken restarts the token loss timer and the warning that goes with it.
func (m *Machine) startToken() {
	m.start(timerToken, m.cfg.Token)
	m.timers.stop(timerWarning)
	if m.cfg.TokenWarning > 0 {
		m.start(timerWarning, m.cfg.warningInterval())
	}
	if m.members.state == Commit || m.members.state == Recovery {
		m.scheduleHeartbeat()
	}
}

func (c *Config) warningInterval() time.Duration {
	return max(c.Token*time.Duration(c.TokenWarning)/100, time.Millisecond)
}

func (m *Machine) startRetransmit() {
	m.start(timerRetransmit, m.flow.retransmitInterval(&m.cfg, m.members.state, m.order.expectsHold()))
}

func (m *Machine) startPause() { m.start(timerPause, m.cfg.Token/5) }

// NextDeadline returns when Advance is due.
func (m *Machine) NextDeadline() clock.Instant {
	_, at := m.timers.earliest()
	return at
}

// Advance runs the timers that have expired, in the order of their deadlines.
func (m *Machine) Advance(now clock.Instant) {
	if !m.begin(now) {
		return
	}
	// Intervals are at least a millisecond, so a timer that starts itself again is not run twice. The bound is there
	// because one timer may start another.
	for range 2 * numTimers {
		which, at := m.timers.earliest()
		if at > now {
			break
		}
		m.timers.stop(which)
		m.expire(which)
	}
	m.end()
}

func (m *Machine) expire(which timer) {
	switch which {
	case timerToken:
		m.tokenLost()
	case timerHeartbeat:
		m.log.Debugf("HeartBeat Timer expired Invoking token loss mechanism in state %d ", m.members.state)
		m.tokenLost()
	case timerWarning:
		if m.cfg.TokenWarning > 0 {
			m.log.Noticef("Token has not been received in %d ms ", m.visits.age(m.now).Milliseconds())
			m.start(timerWarning, m.cfg.warningInterval())
		}
	case timerRetransmit:
		m.tokenMissing()
	case timerFast:
		m.fastRetransmit()
	case timerRepair:
		m.requestRepairs()
	case timerCopy:
		m.sendToken()
	case timerRequest:
		m.sendPending(true)
		m.deliver()
	case timerHold:
		if m.members.state == Operational || m.members.state == Recovery {
			m.sendToken()
		}
	case timerJoin:
		if m.members.state == Gather {
			m.sendJoinDelayed()
			m.start(timerJoin, m.members.joinInterval(&m.cfg))
		}
	case timerSendJoin:
		if m.members.state == Gather {
			m.sendJoin()
		}
	case timerConsensus:
		if m.members.state == Gather {
			m.consensusExpired()
		}
	case timerMerge:
		if m.members.state == Operational && m.members.isRep(m.id) && len(m.detector.Clique().Shut) == 0 {
			m.sendMergeDetect()
		}
	case timerCall:
		m.heartbeatDue()
	case timerSilence:
		m.probeMembers()
	case timerProbe:
		m.probeRound()
	case timerCancel:
		m.sendHoldCancel(m.order.repeatCancel())
	case timerPause:
		m.startPause()
	}
}

// tokenLost is the end of the token timer in each state.
func (m *Machine) tokenLost() {
	switch m.members.state {
	case Operational:
		m.log.Debugf("The token was lost in the OPERATIONAL state.")
		m.log.Noticef("A processor failed, forming new configuration: token timed out (%dms), waiting %dms for consensus.",
			m.cfg.Token.Milliseconds(), m.cfg.Consensus.Milliseconds())
		m.emit(Output{Kind: CheckInterfaces})
		m.enterGather(ReasonTokenLostOperational)
		m.stats.OperationalTokenLost++
	case Gather:
		m.log.Debugf("The consensus timeout expired (%dms).", m.cfg.Consensus.Milliseconds())
		m.consensusExpired()
		m.enterGather(ReasonConsensusTimeoutExpired)
		m.stats.GatherTokenLost++
	case Commit:
		m.log.Debugf("The token was lost in the COMMIT state.")
		m.enterGather(ReasonTokenLostCommit)
		m.stats.CommitTokenLost++
	case Recovery:
		m.log.Debugf("The token was lost in the RECOVERY state.")
		m.enterGather(ReasonTokenLostRecovery)
		m.stats.RecoveryTokenLost++
	}
}
