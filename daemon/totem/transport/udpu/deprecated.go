package udpu

import (
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/onelink"
)

// DefaultPort is the default of totem.interface.mcastport.
//
// Deprecated: Use [onelink.DefaultPort].
const DefaultPort = onelink.DefaultPort

// SetMembers replaces the member list and keeps the other settings.
//
// Deprecated: Use [Transport.Apply].
func (t *Transport) SetMembers(members []transport.Member) error {
	s := t.Settings
	s.Members = members
	return t.Apply(s)
}

// SetBlockUnlisted sets whether datagrams from unlisted addresses are dropped.
//
// Deprecated: Use [Transport.Apply].
func (t *Transport) SetBlockUnlisted(block bool) { t.Settings.BlockUnlisted = block }
