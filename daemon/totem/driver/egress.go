package driver

import "github.com/corosync-go/corosync/daemon/totem/srp"

// Egress shapes the datagrams below the transport.
type Egress interface {
	// EndBurst follows each batch of the protocol. It reports whether a held token should be released.
	EndBurst() (hurry bool)
	// Flush sends the datagrams that are being delayed.
	Flush()
}

// pacer is an Egress with a queue that datagrams can bypass.
type pacer interface {
	Paced() bool
	Bypass(on bool)
}

// outputProbe sends a probe ahead of paced messages. Otherwise the node that retransmits would seem to have a congested link.
func (d *Driver) outputProbe(o *srp.Output) {
	p, ok := d.cfg.Egress.(pacer)
	if !ok || !p.Paced() {
		d.output(o)
		return
	}
	d.flush()
	p.Bypass(true)
	d.output(o)
	d.flush()
	p.Bypass(false)
}

func (d *Driver) endBurst() {
	if d.cfg.Egress != nil && d.cfg.Egress.EndBurst() {
		d.Poke()
	}
}

// flushEgress is due when the loop may not run again.
func (d *Driver) flushEgress() {
	if d.cfg.Egress != nil {
		d.cfg.Egress.Flush()
	}
}
