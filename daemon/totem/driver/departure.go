package driver

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// SetDeparture sets the reason that the other nodes get when this one leaves or its process exits. The default is a clean
// stop for Leave, and a crash otherwise.
func (d *Driver) SetDeparture(why wire.Departure) {
	d.departure = why
	if len(d.will.frame) > 0 {
		d.cfg.Transport.Bequeath(d.asFailure(d.will.frame))
	}
}

// SetCrashNotification sets whether the other nodes are notified if this process dies. It is on at first.
func (d *Driver) SetCrashNotification(on bool) {
	if d.will.off == on && !d.stopped {
		d.will.off = !on
		d.SetDeparture(d.departure)
	}
}

// asStop adds the reason to a LEAVE.
func (d *Driver) asStop(leave []byte) []byte {
	if d.cfg.SRP.CRules || len(leave) < wire.JoinLen {
		return leave
	}
	return d.departureOr(wire.DepartureStopped).Append(leave)
}

// asFailure turns a LEAVE into the frame for the crash notifier; see [wire.Departure]. It is nil while that is off.
func (d *Driver) asFailure(leave []byte) []byte {
	// A node that is alone has nobody to notify. It may be a clone, whose LEAVE would make C nodes evict the original.
	if d.will.off || len(d.machine.Members()) == 1 {
		return nil
	}
	var j wire.Join
	if j.Parse(leave) != nil {
		return leave
	}
	j.NodeID = j.SystemFrom
	return d.departureOr(wire.DepartureCrashed).Append(j.Append(nil))
}

func (d *Driver) departureOr(reason wire.DepartureReason) wire.Departure {
	if d.departure.Reason == wire.DepartureUnstated {
		return wire.Departure{Reason: reason}
	}
	return d.departure
}

// OnDeparture sets the function that is called when a member announces that it leaves.
func (d *Driver) OnDeparture(fn func(node totem.NodeID, why wire.Departure)) { d.onDeparture = fn }

// Laggard is [srp.Machine.Laggard].
func (d *Driver) Laggard() (node totem.NodeID, newest seq.Num) {
	if m, ok := d.untraced().(*srp.Machine); ok {
		return m.Laggard()
	}
	return 0, newest
}

// Progress says whether the ring delivers messages.
func (d *Driver) Progress() srp.Progress {
	if m, ok := d.untraced().(*srp.Machine); ok {
		return m.Progress()
	}
	return srp.Progress{}
}
