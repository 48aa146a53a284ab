package driver

// Egress shapes the datagrams below the transport.
type Egress interface {
	// EndBurst follows each batch of the protocol. It reports whether a held token should be released.
	EndBurst() (hurry bool)
	// Flush sends the datagrams that are being delayed.
	Flush()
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
