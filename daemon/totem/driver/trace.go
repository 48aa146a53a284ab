package driver

import (
	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// FollowLog makes the log have each frame, or stops that, as the level of the log is now. It is called when that changes.
//
// The machine is exchanged for one that logs around it. So a ring that is not traced does not even ask.
func (d *Driver) FollowLog() {
	t, tracing := d.machine.(*traced)
	switch on := d.cfg.Log.Enabled(logsys.Trace); {
	case on && !tracing:
		d.machine = &traced{protocol: d.machine, log: d.cfg.Log}
	case !on && tracing:
		d.machine = t.protocol
	}
}

// untraced returns the machine without its logging wrapper.
func (d *Driver) untraced() protocol {
	if t, ok := d.machine.(*traced); ok {
		return t.protocol
	}
	return d.machine
}

// traced is a machine whose inputs and outputs are logged.
type traced struct {
	protocol
	log  logsys.Logger
	rest *[]byte // first frame of those that the last Step has left; they have been logged
}

func (t *traced) Step(now clock.Instant, frames [][]byte) int {
	if len(frames) > 0 && &frames[0] != t.rest {
		for _, f := range frames {
			t.log.Tracef("Received %s", wire.Describe(f))
		}
	}
	n := t.protocol.Step(now, frames)
	t.rest = nil
	if n > 0 && n < len(frames) {
		t.rest = &frames[n]
	}
	return n
}

func (t *traced) Outputs() []srp.Output {
	list := t.protocol.Outputs()
	for i := range list {
		switch o := &list[i]; o.Kind {
		case srp.Unicast:
			t.log.Tracef("Sending to node %d: %s", o.To, wire.Describe(o.Frame))
		case srp.Multicast:
			t.log.Tracef("Sending to all: %s", wire.Describe(o.Frame))
		case srp.Deliver:
			t.log.Tracef("Delivering %d bytes from node %d", len(o.Frame), o.From)
		case srp.ConfigurationChange:
			c := o.Configuration
			t.log.Tracef("Delivering the %v configuration of ring %v: members %v, left %v, joined %v",
				c.Type, c.Ring, c.Members, c.Left, c.Joined)
		}
	}
	return list
}
