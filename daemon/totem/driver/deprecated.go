package driver

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/totem/transport"
)

// SetMembers replaces the member list. The transport needs a method of this name, as udp and udpu have.
//
// Deprecated: Use [Driver.Apply], which works with every transport.
func (d *Driver) SetMembers(members []transport.Member) error {
	t, ok := d.cfg.Transport.(interface {
		SetMembers([]transport.Member) error
	})
	if !ok {
		return fmt.Errorf("transport %T has no SetMembers; use Driver.Apply", d.cfg.Transport)
	}
	members = slices.Clone(members)
	if err := t.SetMembers(members); err != nil {
		return err
	}
	d.cfg.Members = members
	return nil
}

// SetBlockUnlisted changes totem.block_unlisted_ips. The transport needs a method of this name, as udp and udpu have.
//
// Deprecated: Use [Driver.Apply], which works with every transport.
func (d *Driver) SetBlockUnlisted(block bool) {
	t, ok := d.cfg.Transport.(interface{ SetBlockUnlisted(bool) })
	if !ok {
		d.cfg.Log.Errorf("Transport %T has no SetBlockUnlisted; use Driver.Apply", d.cfg.Transport)
		return
	}
	t.SetBlockUnlisted(block)
}
