package driver

import "github.com/corosync-go/corosync/daemon/totem/seq"

// awaiting is somebody who waits until all members have the messages up to a number.
type awaiting struct {
	to seq.Num
	fn func()
}

// AwaitSafe calls fn once all members have what was handed up here until now. If the ring ends before, it never does: the next
// configuration has those who have it too.
func (d *Driver) AwaitSafe(fn func()) {
	d.machine.AwaitingSafe()
	d.awaiting = append(d.awaiting, awaiting{d.machine.Delivered(), fn})
	if d.machine.TokenHeld() {
		d.Poke()
	}
}

// glance acts on what a token confirms, before the machine processes that token.
func (d *Driver) glance(token []byte) {
	withholding := d.machine.Withholding()
	if !withholding && len(d.awaiting) == 0 {
		return
	}
	d.machine.Glance(token)
	if withholding {
		before := d.machine.Delivered()
		d.machine.DeliverSafe(d.now())
		if d.machine.Delivered() != before {
			d.linger.rhythm.answered(d.now())
		}
		d.execute()
	}
	d.tellSafe()
}

// tellSafe is called with each token.
func (d *Driver) tellSafe() {
	for len(d.awaiting) > 0 && d.awaiting[0].to.LTE(d.machine.Safe()) {
		fn := d.awaiting[0].fn
		n := copy(d.awaiting, d.awaiting[1:])
		d.awaiting[n] = awaiting{}
		d.awaiting = d.awaiting[:n]
		d.linger.rhythm.answered(d.now())
		fn() // which may wait for more
	}
	if len(d.awaiting) > 0 && d.machine.TokenHeld() {
		d.Poke()
	}
}
