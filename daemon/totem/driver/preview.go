package driver

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// preview follows the outputs of each input.
func (d *Driver) preview() {
	if m, ok := d.untraced().(*srp.Machine); ok && d.cfg.Preview != nil {
		m.Preview(func(from totem.NodeID, frame []byte, foreign bool) { d.pg.Preview(from, frame, foreign, d.cfg.Preview) })
	}
}
