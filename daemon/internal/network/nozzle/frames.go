package nozzle

import (
	"errors"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/loop"
)

var errDeleted = errors.New("the interface was deleted")

// attach connects an interface to the tunnel.
func (d *Device) attach(t *tap) (err error) {
	d.tap = t
	if d.watch, err = d.env.Loop.Watch(t.fd, loop.Readable, loop.Low, d.ready); err != nil {
		return err
	}
	d.buffer = make([]byte, packet.MaxMessage+1) // a truncated frame remains too long for the tunnel
	d.env.Tunnel.Deliver = d.write
	return nil
}

func (d *Device) detach() {
	d.resume.Stop()
	d.watch.Remove()
	d.watch, d.buffer, d.env.Tunnel.Deliver = nil, nil, nil
}

func (d *Device) ready(events uint32) {
	if events&loop.HungUp != 0 {
		d.abandon(errDeleted)
	} else if at := d.env.Tunnel.Send(d.read); at > d.env.Loop.Now() {
		d.resume.Set(at)
		d.poll(0) // meanwhile the kernel queues frames, or drops them
	}
}

func (d *Device) poll(events uint32) {
	if err := d.watch.SetEvents(events); err != nil {
		d.abandon(err)
	}
}

func (d *Device) abandon(err error) {
	d.detach()
	d.fail(d.tap.settings, err)
	d.reconcile()
}

func (d *Device) read() []byte {
	n, err := unix.Read(d.tap.fd, d.buffer)
	if err != nil {
		return nil
	}
	return d.buffer[:min(n, len(d.buffer))]
}

func (d *Device) write(frame []byte) bool {
	_, err := unix.Write(d.tap.fd, frame)
	return err == nil
}
