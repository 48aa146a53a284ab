package transport

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/totem"
)

// Inspector is a transport that provides evidence about network faults. Nothing here affects how frames are sent.
type Inspector interface {
	// Probe asks a node for a reply, even if its links are down. A large probe has the size of a full frame.
	Probe(to totem.NodeID, id uint8, large bool)
	// OnProbeReply sets the function that receives the replies.
	OnProbeReply(fn func(from totem.NodeID, id uint8, large bool))
	// Interfaces returns the local end of each configured link.
	Interfaces() []Interface
	// Peer returns what has been observed of a configured node.
	Peer(id totem.NodeID) PeerEvidence
}

// Interface is the local end of a link.
type Interface struct {
	Link int
	// Configured is the address in the configuration. State says whether the host has it.
	Configured netip.Addr
	net.State
}

// PeerEvidence is what a transport has observed of a node. Instants are 0 for never.
type PeerEvidence struct {
	// Rejected counts the packets from the node's addresses that were dropped as invalid. The last one arrived at
	// RejectedAt, and Reason says what was wrong with it.
	Rejected   uint64
	RejectedAt clock.Instant
	Reason     string
	// RefusedAt is when the host last reported that nothing listens on the port.
	RefusedAt clock.Instant
	// NarrowedAt is when packets of a size that had worked last stopped arriving without an ICMP error.
	NarrowedAt clock.Instant
	// Duplicate is the source address of a second daemon with the same node ID, while one is running.
	Duplicate netip.Addr
}
