package driver

import (
	"bytes"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// will is the LEAVE that a guardian sends if this process dies. Members heed it only if it bears the number of their ring, and
// what they agree on begins with its lists. So it is made anew whenever these change.
type will struct {
	ring    totem.RingID // in which the last one was made; the zero value if it was not an installed one
	frame   []byte
	scratch []byte
	off     bool
}

// bequeath is called after each input. While a ring lasts, its lists stay as they are.
func (d *Driver) bequeath() {
	if d.stopped {
		return
	}
	w := &d.will
	ring := d.machine.Ring()
	if d.machine.State() != srp.Operational {
		ring = totem.RingID{}
	} else if ring == w.ring {
		return
	}
	w.ring = ring
	w.scratch = d.machine.AppendLeave(w.scratch[:0])
	if ring.Rep == 0 && bytes.Equal(w.scratch, w.frame) {
		return
	}
	w.frame, w.scratch = w.scratch, w.frame
	d.cfg.Transport.Bequeath(d.asFailure(w.frame))
}
