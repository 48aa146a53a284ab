package udp

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/onelink"
)

// DefaultPort is the default of totem.interface.mcastport.
//
// Deprecated: Use [onelink.DefaultPort].
const DefaultPort = onelink.DefaultPort

// DefaultTTL is the default of totem.interface.ttl.
//
// Deprecated: Package config fills in the default.
const DefaultTTL = 1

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

// GroupAddr derives the multicast address from the cluster name. Bytes are signed, as in the C daemon on x86.
//
// Deprecated: Package config fills in the address.
func GroupAddr(cluster string, link int, ipv6 bool) netip.Addr {
	var h uint32
	for i := range len(cluster) {
		h = 2*h + uint32(int32(int8(cluster[i])))
	}
	id := uint16(h) + uint16(link)
	if ipv6 {
		var a [16]byte
		a[0], a[1] = 0xff, 0x15
		a[14], a[15] = byte(id>>8), byte(id)
		return netip.AddrFrom16(a)
	}
	return netip.AddrFrom4([4]byte{239, 192, byte(id >> 8), byte(id % 255)})
}
