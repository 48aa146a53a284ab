package net

import (
	"net/netip"
)

// MaxDatagram is the largest datagram in bytes that a socket sends or receives.
const MaxDatagram = 65536

// Limits of the datagrams of one size that leave together, at the price of one.
const (
	// MaxSegments is the kernel's UDP_MAX_SEGMENTS since 4.18; newer kernels take more.
	MaxSegments = 64
	// MaxSegmentsBytes keeps them below the largest UDP datagram of IPv4 with room for options.
	MaxSegmentsBytes = 65000
)

// Network opens sockets and watches local addresses.
type Network interface {
	// Listen opens a UDP socket that is bound to an address.
	Listen(addr netip.AddrPort, o Options) (Socket, error)
	// Watch returns the state of a local address, and reports each change of it until the monitor is
	// closed. A bind that is the address of a network stands for the first local address in it; see [State.Only].
	// The zone of an IPv6 link-local address selects the interface.
	Watch(bind netip.Addr, report func(State)) (Monitor, State, error)
}

// State is that of a local address.
type State struct {
	// Up says that the machine has the address, on an interface that is up.
	Up bool
	// Addr is the address to bind. It is invalid if the machine has none that fits.
	Addr netip.Addr
	// Index and MTU are those of its interface. MTU is 0 if traffic leaves through other interfaces.
	Index, MTU int
	// Routed is set if Up is not, but the address can still carry unicast traffic through other interfaces: it comes from
	// a local route, or is an IPv4 address of an interface that is down.
	Routed bool
	// NoCarrier is set if Up is, but the interface has no link.
	NoCarrier bool
}

// Usable reports whether the address can send and receive unicast traffic.
func (s State) Usable() bool { return s.Up || s.Routed }

// Only returns s if it describes addr itself. If it describes another address of the subnet, Only returns the state of a
// missing address.
func (s State) Only(addr netip.Addr) State {
	if s.Addr != addr.Unmap().WithZone("") {
		return State{}
	}
	return s
}

// Scoped reports whether addr is an IPv6 link-local address, which is valid on one interface only.
func Scoped(addr netip.Addr) bool { return addr.Unmap().Is6() && addr.IsLinkLocalUnicast() }

// Monitor is a watched address.
type Monitor interface {
	// Check asks for a look now.
	Check()
	// Close ends the reports. One that is under way may still arrive.
	Close()
}

// Socket sends and receives datagrams.
type Socket interface {
	// Send sends a batch, in its order for each destination, and empties it. If the kernel refuses a datagram, it is lost and
	// counted in Batch.Stats. Options.Fault tells why.
	Send(b *Batch)
	// Receive adds messages to in, until the socket is empty or in is full. It reports whether the socket was seen empty.
	Receive(in *Inbox) (empty bool)
	// Close closes the socket. No function of Options is called after it.
	Close()
}

// Interactive is TC_PRIO_INTERACTIVE, for Options.Priority: before bulk traffic in the queue of the interface.
const Interactive = 6

// Options of a socket.
type Options struct {
	// Readable is called in each turn of the loop in which datagrams wait.
	Readable func()
	// Fault, optional, is told why datagrams do not arrive. It is called in a turn of the loop, never from within a call of
	// the socket. A full queue is no fault: its losses are only counted. A socket without Fault does not ask the kernel for
	// reasons.
	Fault func(Fault)

	// RecvBuffer and SendBuffer are the wanted sizes in bytes. 0 leaves the default. With privileges they may exceed the
	// system's limit.
	RecvBuffer, SendBuffer int
	// Priority is SO_PRIORITY; 0 leaves the default.
	Priority int
	// TOS is the traffic class of all packets, in place of the default.
	TOS uint8
	// ReuseAddr lets several sockets of the machine bind the same address.
	ReuseAddr bool
	// FreeBind lets the address be bound before the machine has it.
	FreeBind bool
	// Whole sends datagrams whole or not at all. The kernel neither fragments them nor remembers a path MTU. If one is too
	// large for the interface, the error is EMSGSIZE.
	Whole bool
	// Scope is the index of the interface, for link-local addresses and multicast.
	Scope uint32

	// Multicast, optional, prepares the socket for a group or for broadcast.
	Multicast *Multicast
}

// Multicast is the part of a socket in a group.
type Multicast struct {
	// Group is the multicast address, or the broadcast address of IPv4.
	Group netip.Addr
	// Local is the address of the interface that is used.
	Local netip.Addr
	// Join receives what is sent to the group; without it the socket only sends.
	Join bool
	// TTL is the number of routers that a datagram may pass.
	TTL int
}

// Fault is a reason why datagrams do not arrive.
type Fault struct {
	// To is the destination; invalid if it is not known.
	To netip.AddrPort
	// Err is an errno, as unix.ECONNREFUSED.
	Err error
	// Remote says that a host on the way or the destination has answered so (ICMP).
	Remote bool
	// MTU is that of the interface or path, with EMSGSIZE; 0 if it is not known.
	MTU int
}
