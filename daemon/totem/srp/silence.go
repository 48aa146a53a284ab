package srp

import "time"

// With silence_timeout a member that gives no sign of life for that long is named as failed in a JOIN. The others, C nodes too, take
// that over from a member. So one node with this key is enough.
//
//	last token                  timerSilence: all have to call       who is silent has failed
//	    |-------- Hold --------- ... --|------------- lead -------------|
//	                   |------------------ Silence ---------------------|
//
// The representative may have kept the token for Hold, and have paused at the end of that. So a member that pauses for less than
// Silence is not failed, though all may have to form a new ring with it. There is an exception: the token was late for another
// reason, and the member pauses just when all have to call.

// lead is how long it takes the nodes to find out together who is silent.
func (m *Machine) lead() time.Duration {
	return max(m.ears.Window, 4*m.cfg.Join+m.cfg.SendJoin) + m.cfg.Join
}

func (m *Machine) startSilence() {
	m.start(timerSilence, m.cfg.Hold+max(m.cfg.Silence-m.lead(), m.cfg.TokenRetransmit))
}

// silence is the end of the timer: whoever is alive must say so now.
func (m *Machine) silence() {
	if m.state != Operational || m.cfg.CRules {
		return
	}
	m.log.Noticef("No token for %d ms: probing all members.", m.now.Sub(m.tokenAt).Milliseconds())
	m.emit(Output{Kind: CheckInterfaces})
	m.enterGather(ReasonTokenLostOperational)
	m.stats.OperationalTokenLost++
}

// failSilent names the members that have been silent for too long. It returns whether there are any.
func (m *Machine) failSilent() bool {
	if m.cfg.Silence == 0 || m.cfg.CRules {
		return false
	}
	since := m.now.Add(-m.cfg.Silence)
	if m.tokenAt.Add(m.cfg.Hold) > since {
		return false
	}
	var dead nodeSet
	for _, id := range m.proc {
		if id != m.id && m.memb.has(id) && !m.failed.has(id) && m.ears.Silent(m.now, id, since) {
			dead = append(dead, id)
		}
	}
	if len(dead) == 0 {
		return false
	}
	m.log.Noticef("No response for %d ms, declaring nodes failed:%s.", m.cfg.Silence.Milliseconds(), list("", dead))
	m.failed.addAll(dead)
	m.enterGather(ReasonConsensusTimeout)
	return true
}
