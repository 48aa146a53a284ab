package sim

import (
	"time"

	"github.com/corosync-go/corosync/daemon/totem/driver"
)

// ringStore returns the daemon's own store on the host's disk. Upstream writes in its main loop instead.
func (p *proc) ringStore() driver.Store {
	h := p.h
	// A full disk would fail the start.
	if h.cRules || h.diskErr != nil {
		return disk{h}
	}
	p.reserving = &driver.ReservingStore{
		Disk: backgroundDisk{disk{h}, p}, Offload: p.offloadWrite, Log: p.c.logs(h).Logger("TOTEM"),
		Inherited: h.proc != p,
	}
	return p.reserving
}

// offloadWrite completes a write once it has taken diskTime, which may change meanwhile. A crash loses it.
func (p *proc) offloadWrite(work, then func()) {
	began := p.loop.Now()
	var try func()
	try = func() {
		if p.loop.Now().Sub(began) < p.h.diskTime {
			p.loop.After(50*time.Millisecond, try)
			return
		}
		work()
		then()
	}
	p.loop.Next(try)
}

// backgroundDisk does not stall the process.
type backgroundDisk struct {
	disk
	p *proc
}

func (d backgroundDisk) Store(seq uint64) error {
	if d.p.writeRefused = d.h.diskErr != nil; !d.p.writeRefused {
		d.h.older, d.h.stored = d.h.stored, seq
	}
	return d.h.diskErr
}

// awaitsDisk reports whether the daemon has done its part to store the ring ID, and the disk has not.
func (p *proc) awaitsDisk() bool {
	return p.reserving != nil && (p.reserving.Writing() || p.h.c.faults["disk full"] > 0)
}

// loseReservation follows a crash. If the ring had outrun the reservation of a slow or full disk, the host has an old disk.
func (p *proc) loseReservation() {
	if p.reserving != nil && (p.reserving.Writing() || p.writeRefused) && p.spy != nil && p.spy.ring.Seq > p.h.stored {
		p.c.Plan.OldDisk = true
		p.c.faults["crash ahead of the ring reservation"]++
	}
}
