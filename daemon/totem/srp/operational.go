package srp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// enterOperational installs the new ring. The order of what it hands up is that of extended virtual synchrony: old messages
// up to a gap or an unconfirmed safe message, transitional configuration, the other old messages, regular configuration.
func (m *Machine) enterOperational() {
	m.log.Debugf("Resetting old ring state")
	m.unwrapRecovered()
	m.deliverTo(m.recovery.oldHigh, m.recovery.highDelivered())

	var left, joined nodeSet
	left.setMinus(m.members.memb, m.recovery.trans)
	joined.setMinus(m.members.newMemb, m.recovery.trans)

	m.emit(Output{Kind: ConfigurationChange, Configuration: &totem.Configuration{
		Type: totem.TransitionalConfiguration, Ring: m.members.ring, Members: slices.Clone(m.recovery.trans), Left: left,
		Absence: m.forecast.absence(&m.cfg, &m.members, m.recovery.oldRing, m.order.delivered.LT(m.recovery.oldHigh))}})
	m.deliverTo(m.recovery.oldHigh, m.recovery.oldHigh)
	// From here on new messages go to the other queue, so that those of the synchronisation come first. What is delivered
	// still belongs to the old ring, and to the assembly set that was in use there.
	m.waitingTransAck = true
	m.emit(Output{Kind: SendTransitional, On: true})
	m.order.deliverBehindGaps(m.recovery.oldHigh, m.recovery.deliverMemb, m.deliverItem)
	m.emit(Output{Kind: ReceiveTransitional, On: true})
	m.emit(Output{Kind: ConfigurationChange, Configuration: &totem.Configuration{
		Type: totem.RegularConfiguration, Ring: m.members.ring, Members: slices.Clone(m.members.newMemb), Joined: joined}})

	m.logMembership(joined, left)
	m.stats.OperationalEntered++
	m.stats.ContinuousGather = 0
	if m.forecast.lostSince != 0 {
		m.stats.Formation = m.now.Sub(m.outageSince)
	}

	m.backoff.installing(&m.cfg, m.now, &m.members, m.detector.Replies) // first, because the detector forgets what it knew of those that join
	m.detector.Installed(m.now, m.members.newMemb, m.members.failed)
	m.detector.Members(m.members.newMemb, m.recovery.trans)
	if len(joined)+len(left) > 0 {
		m.detector.Changed(!m.members.leavers.hasAll(left))
	}
	m.pause.installed(&m.cfg, m.now, len(joined) > 0 && len(m.members.newMemb) > 1)
	m.forecast.installed(m.members.newMemb)
	m.order.installQueue()
	m.recovery.end(m.members.ring)
	m.members.install(m.now)
	m.startPause()
	m.scheduleHeartbeat()
}

// unwrapRecovered puts messages that were recovered into the queue of the old ring.
func (m *Machine) unwrapRecovered() {
	m.log.Debugf("recovery to regular %v-%v", m.order.startSeq.Next(), m.order.aru)
	for s := m.order.startSeq; s != m.order.aru; {
		s = s.Next()
		outer := m.order.message(Recovery, s)
		if outer == nil {
			continue
		}
		frame := outer.frame[wire.McastHeaderLen:]
		in := &m.in.mcast
		if err := in.Parse(frame); err != nil {
			m.malformed(frame, err)
			continue
		}
		// Members that come from another ring have sent messages of that.
		if in.Ring != m.recovery.oldRing || in.Encapsulated || !sentBy(in, m.members.memb) {
			continue
		}
		if m.store(Operational, in, frame) {
			m.recovery.gained(in.Seq)
		}
	}
}

func (m *Machine) logMembership(joined, left nodeSet) {
	var lost nodeSet
	lost.setMinus(left, m.members.leavers)
	m.log.Debugf("entering OPERATIONAL state.")
	// Said behind the configuration changes, as in C: who reads the log finds the services' lines before it.
	m.emit(Output{Kind: Notice, Text: fmt.Sprintf("A new membership (%v) was formed. Members%s%s",
		m.members.ring, list(" joined:", joined), list(" left:", left))})
	if len(lost) > 0 {
		m.emit(Output{Kind: Notice, Text: fmt.Sprintf("Failed to receive the leave message.%s", list(" failed:", lost))})
	}
}

// list prints nodes in decimal behind a title; nothing if there are none.
func list(title string, nodes nodeSet) string {
	if len(nodes) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString(title)
	for _, id := range nodes {
		fmt.Fprintf(&b, " %d", id)
	}
	return b.String()
}
