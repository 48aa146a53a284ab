package knet

import (
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/knet/liveness"
	"github.com/corosync-go/corosync/daemon/knet/packet"
)

// NodeID names a node, 1 to 65535.
type NodeID uint16

// MaxLinks is the number of links between two nodes.
const MaxLinks = packet.MaxLinks

// Settings are all parameters of a handle. See [Handle.Apply].
type Settings struct {
	// Node is this node.
	Node NodeID
	// Hosts are the other nodes.
	Hosts []Host
	// Links are those of this node, by number. All nodes number them alike.
	Links [MaxLinks]Link
	// Policy says which links of several a message takes.
	Policy Policy
	// TOS is the traffic class of all packets; 0 leaves libknet's.
	TOS uint8
	// MTU is the size in bytes of the largest IP packet; 0 finds it out, again every MTUInterval.
	MTU         int
	MTUInterval time.Duration
	// Crypto protects all packets; nil sends them in clear.
	Crypto *Crypto
	// Compression makes messages shorter; the zero value leaves them.
	Compression Compression
	// Vetting, if not 0, is how long a daemon must have been the only one with its node ID before it is accepted.
	Vetting time.Duration
}

// Host is another node.
type Host struct {
	ID NodeID
	// Name is for the log; it may be empty.
	Name string
	// Addrs are its addresses by link. An invalid one means that it is not on that link.
	Addrs [MaxLinks]netip.Addr
}

// Link is a link of this node.
type Link struct {
	// Configured says that the link is there.
	Configured bool
	// Bind is the local address.
	Bind netip.Addr
	// Exact forbids binding another address of the subnet while the host lacks Bind.
	Exact bool
	// Port is the UDP port of all nodes.
	Port uint16
	// Priority, highest first, orders the links in [Passive].
	Priority uint8
	Timers   liveness.Timers
}

// Crypto says how packets are protected, in the words of corosync.conf.
type Crypto struct {
	Cipher, Hash string
	Key          []byte
}

func (c *Crypto) equal(o *Crypto) bool {
	if c == nil || o == nil {
		return c == o
	}
	return c.Cipher == o.Cipher && c.Hash == o.Hash && string(c.Key) == string(o.Key)
}

// Compression says how messages are made shorter, in the words of corosync.conf.
type Compression struct {
	// Model is the name of the compression; "" and "none" leave messages as they are.
	Model string
	// Threshold is the size in bytes above which messages are compressed; 0 means 100.
	Threshold int
	Level     int
}
