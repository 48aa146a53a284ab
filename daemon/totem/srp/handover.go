package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/lcr/handover"
)

// savedMachine is the machine in the hand-over format.
type savedMachine struct {
	Machine   `handover:",inline"`
	deadlines *deadlines `handover:"deadlines,optional"`
	// positional has the same deadlines for release 06049e7, which knows only this list.
	positional [len(timerPositions)]clock.Instant `handover:"timers"`

	// Earlier releases detect a pause by these.
	lastAlive clock.Instant `handover:"lastAlive"`
	pausedAt  clock.Instant `handover:"pausedAt"`
	pausedFor time.Duration `handover:"pausedFor"`

	// State of release 06049e7 that the hold-down has replaced.
	vain    int     `handover:"vain,retired"`
	outside nodeSet `handover:"outside,retired"`
}

// timerPositions is the order of savedMachine.positional. It never changes.
var timerPositions = [...]timer{
	timerToken, timerWarning, timerRetransmit, timerHold, timerJoin, timerSendJoin,
	timerConsensus, timerMerge, timerPause, timerHeartbeat, timerCall, timerSilence,
}

// deadlines gives the timers their wire names. A stopped timer is nil, so one that the other release lacks arrives stopped.
type deadlines struct {
	token      *clock.Instant `handover:"token"`
	warning    *clock.Instant `handover:"token_warning"`
	retransmit *clock.Instant `handover:"token_retransmit"`
	hold       *clock.Instant `handover:"hold"`
	join       *clock.Instant `handover:"join"`
	sendJoin   *clock.Instant `handover:"send_join"`
	consensus  *clock.Instant `handover:"consensus"`
	merge      *clock.Instant `handover:"merge"`
	pause      *clock.Instant `handover:"pause"`
	heartbeat  *clock.Instant `handover:"heartbeat"`
	probe      *clock.Instant `handover:"probe"`
	silence    *clock.Instant `handover:"silence"`
	cancel     *clock.Instant `handover:"hold_cancel,optional"`
	round      *clock.Instant `handover:"-"` // the detector restarts its probes
	fast       *clock.Instant `handover:"-"` // retransmit covers it
	request    *clock.Instant `handover:"-"`
	repair     *clock.Instant `handover:"-"`
	copy       *clock.Instant `handover:"-"`
}

func (d *deadlines) byTimer() [numTimers]**clock.Instant {
	return [...]**clock.Instant{
		timerToken: &d.token, timerWarning: &d.warning, timerRetransmit: &d.retransmit, timerHold: &d.hold,
		timerJoin: &d.join, timerSendJoin: &d.sendJoin, timerConsensus: &d.consensus, timerMerge: &d.merge,
		timerPause: &d.pause, timerHeartbeat: &d.heartbeat, timerCall: &d.probe, timerSilence: &d.silence,
		timerCancel: &d.cancel, timerProbe: &d.round, timerFast: &d.fast, timerRequest: &d.request,
		timerRepair: &d.repair, timerCopy: &d.copy,
	}
}

// Hand saves the machine, or restores it in place of a new one. That is done between two inputs. The outputs of the last one have
// been executed.
func (m *Machine) Hand(s *handover.State) {
	if s.Saving() && !m.capability.released() {
		s.Later("the ring has not yet suspended its token shortcuts")
		return
	}
	saved := savedMachine{Machine: *m, lastAlive: m.now}
	if s.Saving() {
		saved.saveTimers()
		saved.flow.announceAgain() // the successor may have other terms to announce
	}
	if s.Value("machine", &saved); !s.Restored() {
		return
	}
	saved.restoreTimers()
	*m = saved.Machine
	m.flow.announceAgain()
	m.detector.Members(m.members.memb, m.members.memb)
	m.detector.Progress(m.now, m.order.tokenHeld)
	m.checkRestored(s)
}

func (m *savedMachine) saveTimers() {
	m.deadlines = new(deadlines)
	for which, deadline := range m.deadlines.byTimer() {
		if m.timers.running(timer(which)) {
			*deadline = &m.timers[which]
		}
	}
	for i, which := range timerPositions {
		m.positional[i] = m.timers[which]
		if which == timerSilence && m.cfg.Silence > 0 {
			m.positional[i] = m.order.tokenAt.Add(m.cfg.Hold + m.cfg.Silence) // that release gives up the ring when it expires
		}
	}
}

func (m *savedMachine) restoreTimers() {
	m.timers.stopAll()
	if m.deadlines == nil {
		for i, which := range timerPositions {
			m.timers[which] = m.positional[i]
		}
		return
	}
	for which, deadline := range m.deadlines.byTimer() {
		if *deadline != nil {
			m.timers[which] = **deadline
		}
	}
}

// checkRestored adds to the invariants of every step those that only a hand-over can break.
func (m *Machine) checkRestored(s *handover.State) {
	s.Require(m.id == m.cfg.NodeID, "the state belongs to node %d, not %d", m.id, m.cfg.NodeID)
	s.Require(m.order.wellFormed(), "a sort queue does not match its counters")
	if !s.Restored() {
		return
	}
	m.invariants(func(ok bool, what string) { s.Require(ok, "%s", what) })
	if m.members.state == Operational && m.started && !m.left {
		s.Require(m.timers.running(timerToken), "the token timeout is not running")
	}
}

func (o *ordering) wellFormed() bool { return o.regular.wellFormed() && o.recovery.wellFormed() }

func (q *sortQueue) wellFormed() bool {
	if q == nil {
		return false
	}
	size, held := len(q.items), 0
	for i := range q.items {
		if q.items[i].frame != nil {
			held++
		}
	}
	return size > 0 && size&(size-1) == 0 && int(q.used) <= size && held == q.count && held <= int(q.used)
}
