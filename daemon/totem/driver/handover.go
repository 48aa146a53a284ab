package driver

import (
	"bytes"
	"errors"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/lcr/handover"
)

// ErrHandover says that a part of totem cannot be handed over.
var ErrHandover = errors.New("this transport does not support live upgrade")

// SuspendShortcuts must return true before Hand saves the node; see [srp.Machine.SuspendShortcuts].
func (d *Driver) SuspendShortcuts() (ready bool) {
	d.input(func() { ready = d.machine.SuspendShortcuts(d.now()) })
	return ready
}

// Hand saves the node's membership in the ring with all messages that are under way, between two turns of the loop. Restoring it takes
// the place of Start.
func (d *Driver) Hand(s *handover.State) {
	machine, ok := d.untraced().(interface{ Hand(*handover.State) })
	carrier, also := d.cfg.Transport.(transport.Hander)
	if !ok || !also {
		s.Fail(ErrHandover)
		return
	}
	if s.Saving() && (d.stopped || d.machine.State() != srp.Operational) {
		s.Later("a membership change is in progress")
		return
	}
	d.flushEgress()
	s.In("srp", machine.Hand)
	s.Require(d.machine.State() == srp.Operational, "the ring is not operational")
	s.In("pg", d.pg.Hand)
	s.Value("processors", &d.processors)
	if d.handFrames(s); s.Err() != nil {
		return
	}
	s.In("transport", func(s *handover.State) { carrier.Hand(s, events{d}) })
	if s.Saving() || s.Err() != nil {
		return
	}
	d.alarmAt = clock.Never
	for i := range d.awaiting { // the services have asked before there was a ring
		d.awaiting[i].to = d.machine.Delivered()
	}
	d.bequeath()
	d.setAlarm()
	d.Poke()
}

// handFrames takes care of frames that the machine has not seen yet.
func (d *Driver) handFrames(s *handover.State) {
	frames := d.looped
	if s.Saving() && d.linger.kept {
		frames = append(frames[:len(frames):len(frames)], d.linger.token)
	}
	s.Value("frames", &frames)
	if s.Saving() {
		return
	}
	for _, f := range frames {
		d.loopBack(bytes.Clone(f))
	}
}
