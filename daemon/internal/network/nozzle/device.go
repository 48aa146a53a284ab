package nozzle

import (
	"fmt"
	"net"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/network/nozzleconf"
	"github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/stats"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Env is what a device needs from the daemon.
type Env struct {
	Loop   *loop.Loop
	Tunnel *knet.Tunnel
	Log    logsys.Logger
	// Offload runs work off the loop, and afterwards then on it.
	Offload func(work, then func())
	// Scripts is the directory updown.d.
	Scripts string
}

// Device keeps the interface in line with the configuration. Its exported methods run on the loop.
type Device struct {
	env     Env
	wanted  nozzleconf.Settings // zero after a failure, so that only a reload retries
	failure string
	busy    bool // a step runs off the loop

	tap    *tap // nil without an interface
	watch  *loop.Watch
	resume clock.Alarm
	buffer []byte
}

// New returns a device without an interface.
func New(env Env) *Device {
	d := &Device{env: env}
	d.resume = env.Loop.NewAlarm(func() { d.poll(loop.Readable) })
	return d
}

// Configure starts to create, replace or remove the interface. Invalid keys leave it as it is.
func (d *Device) Configure(value func(key string) string, node uint16) {
	settings, err := nozzleconf.Read(value, node)
	if err != nil {
		d.failure = err.Error()
		d.env.Log.Errorf("Section nozzle is ignored: %v", err)
		return
	}
	d.wanted, d.failure = settings, ""
	d.reconcile()
}

func (d *Device) reconcile() {
	switch {
	case d.busy:
	case d.tap != nil && (d.tap.settings != d.wanted || d.watch == nil):
		d.remove()
	case d.tap == nil && d.wanted.Name != "":
		d.create(d.wanted)
	}
}

// step runs work off the loop, and done on it.
func (d *Device) step(work func() error, done func(error)) {
	var err error
	d.busy = true
	d.env.Offload(func() { err = work() }, func() {
		d.busy = false
		done(err)
		d.reconcile()
	})
}

func (d *Device) create(s nozzleconf.Settings) {
	var t *tap
	d.step(func() (err error) {
		t, err = openTap(s)
		return err
	}, func(err error) {
		if err == nil {
			err = d.attach(t) // the up script may already use the network
		}
		if err != nil {
			d.fail(s, err)
			return
		}
		d.activate(t)
	})
}

func (d *Device) activate(t *tap) {
	d.step(func() error {
		d.script("pre-up", t)
		if err := t.up(); err != nil {
			return fmt.Errorf("set the interface up: %w", err)
		}
		d.script("up", t)
		return nil
	}, func(err error) {
		if err != nil {
			d.fail(t.settings, err)
			return
		}
		d.env.Log.Noticef("Nozzle device %s is up, with addresses %v and %v", t.name, t.settings.Prefix(), net.HardwareAddr(t.settings.MAC[:]))
	})
}

func (d *Device) remove() {
	t := d.tap
	d.detach()
	d.tap = nil
	d.step(func() error {
		d.script("down", t)
		_ = t.down() // it may have been deleted
		d.script("post-down", t)
		t.close()
		return nil
	}, func(error) { d.env.Log.Noticef("Removed nozzle device %s", t.name) })
}

func (d *Device) fail(s nozzleconf.Settings, err error) {
	d.env.Log.Errorf("Nozzle device %s has failed: %v. Run corosync-cfgtool -R to retry", s.Name, err)
	if d.wanted == s {
		d.wanted, d.failure = nozzleconf.Settings{}, err.Error()
	}
}

// Hand saves or restores the device. It returns false if the previous daemon does not support nozzle devices.
func (d *Device) Hand(s *handover.State) bool {
	if d.busy {
		s.Later("the nozzle device is being changed, or one of its scripts is running")
	}
	t := d.tap
	if t == nil {
		t = &tap{fd: -1}
	}
	supported := s.Optional("tap", t)
	s.OptionalFile("descriptor", &t.fd)
	s.Optional("failure", &d.failure)
	s.Optional("stats", &d.env.Tunnel.Stats)
	s.Require((t.fd >= 0) == (t.name != ""), "device %q has descriptor %d", t.name, t.fd)
	if s.Restored() && t.fd >= 0 {
		d.wanted = t.settings
		if err := d.attach(t); err != nil {
			s.Fail(err)
		}
	}
	return supported
}

// Exists reports whether there is an interface.
func (d *Device) Exists() bool { return d.tap != nil }

// Failure returns why the latest settings are not in effect, or "".
func (d *Device) Failure() string { return d.failure }

// ReadStats emits the state and the counters, unless the node has neither a nozzle section nor nozzle traffic.
func (d *Device) ReadStats(o *stats.Out) {
	switch {
	case d.busy:
		o.String("state", "changing")
	case d.tap != nil:
		o.String("state", "up")
	case d.failure != "":
		o.String("state", "failed")
	case d.env.Tunnel.Stats != knet.TunnelStats{}:
		o.String("state", "absent")
	default:
		return
	}
	if d.failure != "" {
		o.String("failure", d.failure)
	}
	o.Fields(&d.env.Tunnel.Stats)
}
