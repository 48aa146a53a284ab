package transport

import (
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

// Settings are all that the configuration says of the network. A transport is made with them, and gets
// them anew at each reload, whole, by [Transport.Apply]; it finds out what has changed.
type Settings struct {
	// Node is this node.
	Node totem.NodeID
	// Members are all nodes, this one among them.
	Members []Member
	// Links are those of all nodes, by number. udp and udpu use link 0 only.
	Links [totem.MaxLinks]LinkSettings
	// Mode says which links of several a message takes.
	Mode LinkMode
	// Crypto protects the datagrams; the zero value sends them in clear.
	Crypto Crypto
	// Compression makes messages shorter; the zero value leaves them.
	Compression Compression
	// BlockUnlisted drops datagrams from addresses that no member has (totem.block_unlisted_ips).
	BlockUnlisted bool
	// DSCP is the code point in the header of all packets, 0 to 63; 0 leaves the default.
	DSCP uint8
	// MTU is the size in bytes of the largest IP packet (totem.knet_mtu); 0 finds it out, again every
	// MTUInterval.
	MTU         int
	MTUInterval time.Duration
	// FrameMTU is the net_mtu of totem (totem.netmtu less two headers); it is only reported.
	FrameMTU uint32
	// Vetting, if not 0, is how long a daemon must have been the only one with its node ID before it is accepted.
	Vetting time.Duration
}

// LinkSettings are the parameters of one link.
type LinkSettings struct {
	// Configured says that the link is there.
	Configured bool
	// Bind is the local address, or that of its network (bindnetaddr).
	Bind netip.Addr
	// Exact forbids binding another address of the subnet while the host lacks Bind.
	Exact bool
	// Port is the UDP port of all members; 0 means 5405 and the number of the link.
	Port uint16

	// Group, Broadcast and TTL are for udp: where multicasts go, and how far.
	Group     netip.Addr
	Broadcast bool
	TTL       uint8

	// Carrier is what carries the datagrams: udp, or empty for the same.
	Carrier string
	// Priority, highest first, orders the links in LinkPassive.
	Priority uint8
	// PingInterval, PingTimeout, PongCount and PingPrecision decide when a link is up or down.
	PingInterval, PingTimeout time.Duration
	PongCount                 int
	PingPrecision             int
}

// LinkMode is totem.link_mode.
type LinkMode uint8

// The link modes, with the numbers of kronosnet's policies.
const (
	LinkPassive LinkMode = iota // the link with the highest priority that works
	LinkActive                  // all links at once
	LinkRR                      // one after the other
)

// Crypto are the parameters of the encryption.
type Crypto struct {
	// Cipher and Hash are the names of corosync.conf; "" is the same as "none".
	Cipher, Hash string
	// Key is the private key, 128 to 4096 bytes.
	Key []byte
}

// Enabled says whether datagrams are protected.
func (c *Crypto) Enabled() bool {
	return c.Cipher != "" && c.Cipher != "none" || c.Hash != "" && c.Hash != "none"
}

// Equal compares two settings, key included.
func (c *Crypto) Equal(o *Crypto) bool {
	return c.Enabled() == o.Enabled() &&
		(!c.Enabled() || c.Cipher == o.Cipher && c.Hash == o.Hash && string(c.Key) == string(o.Key))
}

// Compression are the parameters of the compression of messages.
type Compression struct {
	// Model is the name of corosync.conf; "" is the same as "none".
	Model string
	// Threshold is the size in bytes from which on messages are compressed; 0 means 100.
	Threshold int
	Level     int
}
