package transport

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/handover"
)

// MaxDatagram is the largest frame, in bytes, that a transport must be able to receive.
const MaxDatagram = 65536

// Packet is a frame on its way out.
type Packet struct {
	// To is the node the frame goes to. Zero is a multicast: to every member except this node.
	To    totem.NodeID
	Frame []byte
	// Again says that the same frame has been sent before, and seems to be lost on its way to To, or to some member. Another
	// way is better, if there is one.
	Again bool
}

// Member is a node as the configuration lists it. Invalid addresses mean that it has none on that link.
type Member struct {
	ID totem.NodeID
	// Name is for the log; it may be empty.
	Name  string
	Addrs [totem.MaxLinks]netip.Addr
}

// Env is the world of a transport, of a machine or of a simulation.
type Env struct {
	Turns clock.Turns
	Net   net.Network
	Logs  logsys.Factory
	// Guardian, optional, keeps what tells the others of the death of this process.
	Guardian net.Guardian
	// Incarnation, optional, identifies this start of the daemon to its peers. Its low byte is not 0.
	Incarnation uint16
}

// Handler receives what a transport reports. It is called from the owner loop, and never from within a call of the
// transport's methods.
type Handler interface {
	// Receive hands over datagrams that arrived, oldest first, multicasts not later than the unicasts that were sent
	// after them. The frames are valid during the call.
	Receive(frames [][]byte)
	// Interface reports that the network can be used, or no longer. The first report comes soon after Start.
	Interface(up bool)
	// Fail reports that the transport cannot go on. The process is expected to end.
	Fail(err error)
}

// Transport sends and receives the frames of one node.
type Transport interface {
	// Start opens the network. What happens there is reported to h from then on. It is called once.
	Start(h Handler) error
	// Close leaves the network. Nothing is reported after it.
	Close()

	// Send sends packets. To each node they leave in the order of the batch; a lost or refused datagram is no error,
	// the protocol sends again. A unicast to a node that is no member, or to this node, is dropped. The frames are not
	// kept after the call. With Env.Incarnation, udp and udpu overwrite the target field of their headers.
	Send(batch []Packet)
	// Discard drops what has arrived and has not been read. Called from Handler.Receive, it may overwrite the frames of
	// that call.
	Discard()

	// Bequeath gives the guardian the frame that all others get when this process has died; nil takes it back. Whatever
	// changes on the way to them, the guardian learns it from the transport. The frame is not kept after the call.
	Bequeath(frame []byte)

	// Apply takes new settings, whole. A transport is made with its first ones; each reload brings the next. They apply to
	// the next datagram. After an error the old ones stay.
	Apply(s Settings) error
	// CheckInterfaces asks for a look at the interface now: the protocol lost the token.
	CheckInterfaces()

	// RingStatus describes the links of this node.
	RingStatus() []totem.RingStatus
	// NodeStatus describes a node. reachable says whether it is a member of the ring. False refuses the answer.
	NodeStatus(id totem.NodeID, reachable bool) (totem.NodeStatus, bool)
	// Stats returns the counters since Start.
	Stats() Stats
}

// Hander is a transport that another process can take over.
type Hander interface {
	// Hand saves the state of the transport, or restores it. Restoring takes the place of Start: h hears nothing of an interface that
	// was up and still is.
	Hand(s *handover.State, h Handler)
}

// Sizer is a transport that carries frames of one size best.
type Sizer interface {
	// FrameSize returns the size at present, which large frames should not exceed.
	FrameSize() int
}

// Echoer is a transport that can probe a node of any implementation.
type Echoer interface {
	// Echo requests a reply. id is below 32. A large request fills a datagram.
	Echo(to totem.NodeID, id uint8, large bool)
	// OnEcho sets the function that receives the replies. It must not call the transport.
	OnEcho(fn func(from totem.NodeID, id uint8))
}

// Stats are the counters of a transport. Each counts datagrams unless it says otherwise.
type Stats struct {
	TxDatagrams, TxBytes uint64
	// TxCalls and RxCalls count system calls.
	TxCalls, RxCalls uint64
	// TxErrors counts what the kernel refused, in datagrams or groups of them.
	TxErrors             uint64
	RxDatagrams, RxBytes uint64
	// RxRejected came from an address that no member has, RxTruncated were larger than MaxDatagram.
	RxRejected, RxTruncated uint64
	// MulticastErrors counts multicasts refused in a row; a sent one sets it to zero.
	MulticastErrors uint64
}
