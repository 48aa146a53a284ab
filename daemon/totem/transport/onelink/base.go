package onelink

import (
	"errors"
	"net/netip"
	"slices"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// DefaultPort is the port without totem.interface.mcastport.
const DefaultPort = 5405

// Parts are what a transport adds to a [Base].
type Parts struct {
	// Name is told to the log at start.
	Name string
	// Open opens the sockets for an interface that is up, by [Base.Listen]. After an error the Base closes
	// those that are open.
	Open func(net.State) error
	// Announce is called when the interface is up for the first time.
	Announce func()
	// Accept says whether datagrams from an address are kept.
	Accept func(from netip.Addr) bool
	// Ways are those of a multicast.
	Ways func() []net.Way
	// Unicast is set if the transport follows the routing table and needs no particular interface.
	Unicast bool
	// Send, optional, is the transport's own, for probes.
	Send func([]transport.Packet)
}

// Peer is a member except this node.
type Peer struct {
	ID   totem.NodeID
	Addr *net.Addr
}

// Base is embedded by a transport.
type Base struct {
	// Settings are those of the last Apply, with defaults filled in.
	Settings transport.Settings
	// Peers are the members except this node that have an address.
	Peers []Peer
	// Tx is for what is sent. It is empty between calls.
	Tx  net.Batch
	Log logsys.Logger

	env     transport.Env
	parts   Parts
	handler transport.Handler
	monitor net.Monitor
	first   net.State // of the interface, at start
	binding binding
	sockets []net.Socket
	readers []net.Socket // those that are read, in order
	rx      *net.Inbox

	listed                  map[netip.Addr]totem.NodeID // the members
	wrong                   map[netip.Addr]bool         // those of them that bear another one's name
	rejected, rejectedBytes uint64
	will                    []byte // see Bequeath

	senders map[totem.NodeID]*sender
	kept    [][]byte // the accepted frames of a batch

	evidence   map[totem.NodeID]transport.PeerEvidence
	probeReply func(from totem.NodeID, id uint8, large bool)
}

// Init prepares the Base. It is called once, before the first Apply.
func (b *Base) Init(env transport.Env, p Parts) {
	b.env, b.parts, b.rx = env, p, net.NewInbox(batchSize)
	b.Log = env.Logs.Logger("TOTEM")
}

// Apply takes new settings. They apply to the next datagram, except for the local address and port: those are
// of the sockets, and a reload may not change them.
func (b *Base) Apply(s *transport.Settings) error {
	if !s.Links[0].Bind.IsValid() {
		return errors.New("link 0 has no local address")
	}
	if bind := s.Links[0].Bind; b.monitor != nil && net.Scoped(bind) && bind.Zone() != b.binding.addr.Zone() {
		b.Log.Warningf("The changed zone of %v takes effect at the next start or live upgrade.", bind)
	}
	b.Settings = *s
	b.Settings.Members = slices.Clone(s.Members)
	if p := &b.Settings.Links[0].Port; *p == 0 {
		*p = DefaultPort
	}
	b.listed, b.wrong = make(map[netip.Addr]totem.NodeID, len(s.Members)), map[netip.Addr]bool{}
	for i := range s.Members {
		b.listed[Plain(s.Members[i].Addrs[0])] = s.Members[i].ID
	}
	b.makeSenders()
	b.makePeers()
	b.keepWill()
	return nil
}

// Plain is an address as datagrams have it.
func Plain(a netip.Addr) netip.Addr { return a.Unmap().WithZone("") }

// Listed reports whether datagrams from an address are wanted: a member has it, or nobody minds.
func (b *Base) Listed(from netip.Addr) bool {
	if !b.Settings.BlockUnlisted || b.listed[from] != 0 {
		return true
	}
	if b.Log.Enabled(logsys.Debug) {
		b.Log.Debugf("Packet rejected from %s", from)
	}
	return false
}

// makePeers makes the destinations. They depend on the interface, whose number goes with link-local addresses.
func (b *Base) makePeers() {
	b.Peers = b.Peers[:0]
	for i := range b.Settings.Members {
		if m := &b.Settings.Members[i]; m.ID != b.Settings.Node && m.Addrs[0].IsValid() {
			b.Peers = append(b.Peers, Peer{m.ID, b.Addr(m.Addrs[0])})
		}
	}
}

// Addr returns the destination that an address is on this link.
func (b *Base) Addr(a netip.Addr) *net.Addr {
	return net.NewAddr(netip.AddrPortFrom(a, b.Settings.Links[0].Port), uint32(b.binding.state.Index))
}

// Peer returns the destination of a member; nil for another node.
func (b *Base) Peer(id totem.NodeID) *net.Addr {
	for i := range b.Peers {
		if b.Peers[i].ID == id {
			return b.Peers[i].Addr
		}
	}
	return nil
}

// Start watches the interface, and opens the sockets as soon as it is up.
func (b *Base) Start(h transport.Handler) error {
	b.handler = h
	b.Log.Noticef("Initializing transport (%s).", b.parts.Name)
	b.binding = binding{
		sched: b.env.Turns, log: b.Log, handler: h, open: b.open, close: b.closeSockets, announce: b.parts.Announce,
		addr: b.Settings.Links[0].Bind, exact: b.Settings.Links[0].Exact, unicast: b.parts.Unicast,
	}
	m, state, err := b.env.Net.Watch(b.Settings.Links[0].Bind, b.binding.set)
	if err != nil {
		return err
	}
	b.monitor, b.first = m, state
	b.env.Turns.Next(func() { b.binding.set(state) })
	return nil
}

// Close leaves the network.
func (b *Base) Close() {
	b.binding.stop()
	if b.monitor != nil {
		b.monitor.Close()
		b.monitor = nil
	}
}

// Up reports whether the sockets are open.
func (b *Base) Up() bool { return b.binding.isOpen }

// CheckInterfaces looks at the interface now.
func (b *Base) CheckInterfaces() {
	if b.monitor != nil {
		b.monitor.Check()
	}
}

func (b *Base) open(s net.State) error {
	b.makePeers()
	err := b.parts.Open(s)
	if err != nil {
		b.closeSockets()
	}
	b.keepWill()
	return err
}

// Bequeath gives the guardian a frame for all others.
func (b *Base) Bequeath(frame []byte) {
	b.will = append(b.will[:0], frame...)
	b.keepWill()
}

// keepWill tells the guardian what to send, and the ways as they are now. Where there is no local address, nobody can be told.
func (b *Base) keepWill() {
	switch {
	case b.env.Guardian == nil:
	case len(b.will) == 0 || !b.Local().IsValid():
		b.env.Guardian.Keep(nil, nil)
	default:
		wire.MarkIncarnation(b.will, b.Settings.Node, b.env.Incarnation)
		b.env.Guardian.Keep([][]byte{b.will}, b.parts.Ways())
	}
}

// Way is that from here to an address.
func (b *Base) Way(to netip.Addr) net.Way {
	l := &b.Settings.Links[0]
	return net.Way{From: b.Local(), To: netip.AddrPortFrom(to, l.Port), Scope: uint32(b.binding.state.Index), TTL: l.TTL, TOS: b.Settings.DSCP << 2}
}

// Listen opens a socket of this transport. With read, what arrives is read, after that of sockets opened before.
func (b *Base) Listen(addr netip.AddrPort, o net.Options, read bool) (net.Socket, error) {
	o.Priority = net.Interactive
	o.TOS = b.Settings.DSCP << 2
	o.Scope = uint32(b.binding.state.Index)
	if read {
		o.Readable = b.read
	}
	s, err := b.env.Net.Listen(addr, o)
	if err != nil {
		return nil, err
	}
	b.sockets = append(b.sockets, s)
	if read {
		b.readers = append(b.readers, s)
	}
	return s, nil
}

func (b *Base) closeSockets() {
	for _, s := range b.sockets {
		s.Close()
	}
	b.sockets, b.readers = nil, nil
}

// RingStatus describes the link: the address in use, or the configured one while there is none.
func (b *Base) RingStatus() []totem.RingStatus {
	addr := b.Local()
	if !addr.IsValid() {
		addr = b.Settings.Links[0].Bind
	}
	return []totem.RingStatus{{Name: "0 " + addr.WithZone("").String(), Status: "OK"}}
}

// Local is the local address; invalid while there is none.
func (b *Base) Local() netip.Addr { return b.binding.state.Addr }

// NodeStatus describes a node by what is known without state of peers: its link is enabled while the own interface
// is up, and connected while the node is in the ring. Of an unknown node nothing is said.
func (b *Base) NodeStatus(id totem.NodeID, reachable bool) (totem.NodeStatus, bool) {
	s := totem.NodeStatus{NodeID: id}
	for i := range b.Settings.Members {
		if m := &b.Settings.Members[i]; m.ID == id && m.Addrs[0].IsValid() {
			s.Reachable = reachable
			s.Links[0] = totem.LinkStatus{
				Enabled: b.Up(), Connected: reachable, MTU: b.Settings.FrameMTU, Src: m.Addrs[0].WithZone("").String(),
			}
		}
	}
	return s, true
}

// Stats returns the counters.
func (b *Base) Stats() transport.Stats {
	tx, rx := &b.Tx.Stats, &b.rx.Stats
	return transport.Stats{
		TxDatagrams: tx.Datagrams,
		TxBytes:     tx.Bytes,
		TxCalls:     tx.Calls,
		TxErrors:    tx.Errors,
		RxDatagrams: rx.Datagrams - b.rejected,
		RxBytes:     rx.Bytes - b.rejectedBytes,
		RxCalls:     rx.Calls,
		RxRejected:  b.rejected,
		RxTruncated: rx.Truncated,
	}
}
