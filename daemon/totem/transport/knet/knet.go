package knet

import (
	"errors"
	"fmt"
	"math"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/knet/liveness"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/lcr/handover"
)

// defaultPort is that of link 0; each further link has the next one.
const defaultPort = 5405

// ErrNodeID says that a node has an id that does not fit into a packet.
var ErrNodeID = errors.New("the knet transport requires node ids from 1 to 65535")

// ErrCarrier says that a link asks for SCTP, which libknet has given up too.
var ErrCarrier = errors.New("only UDP links are supported")

// Transport implements transport.Transport.
type Transport struct {
	turns   clock.Turns
	log     logsys.Logger // TOTEM
	handle  *knet.Handle
	handler transport.Handler
	set     transport.Settings
	closed  bool
	applied bool // Apply has been called

	out []knet.Message
}

// New returns a transport that has not been started.
func New(env transport.Env, s transport.Settings) (*Transport, error) {
	if _, err := settings(&s); err != nil {
		return nil, err
	}
	t := &Transport{turns: env.Turns, log: env.Logs.Logger("TOTEM"), set: s}
	t.handle = knet.New(knet.Env{
		Turns: env.Turns, Network: env.Net, Log: env.Logs.Logger("KNET"), Guardian: env.Guardian, Incarnation: env.Incarnation,
	}, (*receiver)(t))
	return t, nil
}

// Start opens the links.
func (t *Transport) Start(h transport.Handler) error {
	t.handler = h
	t.log.Noticef("Initializing transport (Kronosnet).")
	for i := range t.set.Links {
		if t.set.Links[i].Configured {
			t.log.Infof("Configuring link %d", i)
		}
	}
	if err := t.Apply(t.set); err != nil {
		return err
	}
	t.turns.Next(func() {
		if !t.closed {
			h.Interface(true)
		}
	})
	return nil
}

// Hand implements transport.Hander. The sockets are passed on by the network.
func (t *Transport) Hand(s *handover.State, h transport.Handler) {
	t.handler = h
	t.handle.Hand(s, func() error { return t.Apply(t.set) })
}

// Close leaves the network.
func (t *Transport) Close() {
	t.closed = true
	t.handle.Close()
}

// Apply takes new settings. BlockUnlisted is not among them: packets of strangers are always dropped, as with libknet
// since 1.35.
func (t *Transport) Apply(s transport.Settings) error {
	k, err := settings(&s)
	if err != nil {
		return err
	}
	if err := t.handle.Apply(k); err != nil {
		return err
	}
	first := !t.applied
	old := t.set.Links
	t.set, t.applied = s, true
	for i := range k.Links {
		if l := &k.Links[i]; l.Configured && (first || s.Links[i] != old[i]) {
			t.log.Infof("Configured link number %d: local addr: %v, port=%d", i, l.Bind, l.Port)
		}
	}
	return nil
}

// settings translates the settings of totem into those of knet.
func settings(s *transport.Settings) (knet.Settings, error) {
	k := knet.Settings{
		Node: knet.NodeID(s.Node), Policy: knet.Policy(s.Mode), TOS: s.DSCP << 2, MTU: s.MTU, MTUInterval: s.MTUInterval,
		Compression: knet.Compression(s.Compression), Vetting: s.Vetting,
	}
	if s.Crypto.Enabled() {
		k.Crypto = &knet.Crypto{Cipher: s.Crypto.Cipher, Hash: s.Crypto.Hash, Key: s.Crypto.Key}
	}
	for i := range s.Links {
		l := &s.Links[i]
		if !l.Configured {
			continue
		}
		if l.Carrier != "" && l.Carrier != "udp" {
			return k, fmt.Errorf("totem.interface.%d.knet_transport is %q, but must be udp: %w", i, l.Carrier, ErrCarrier)
		}
		port := l.Port
		if port == 0 {
			port = uint16(defaultPort + i)
		}
		k.Links[i] = knet.Link{
			Configured: true, Bind: l.Bind, Exact: l.Exact, Port: port, Priority: max(l.Priority, 1),
			Timers: liveness.Timers{Interval: l.PingInterval, Timeout: l.PingTimeout, PongCount: l.PongCount, Precision: l.PingPrecision},
		}
	}
	for i := range s.Members {
		m := &s.Members[i]
		if m.ID == 0 || m.ID > math.MaxUint16 {
			return k, fmt.Errorf("%w, not %d", ErrNodeID, m.ID)
		}
		if m.ID != s.Node {
			k.Hosts = append(k.Hosts, knet.Host{ID: knet.NodeID(m.ID), Name: m.Name, Addrs: m.Addrs})
		}
	}
	return k, nil
}

// CryptoPhase makes a step of a change of the encryption that Apply has prepared: 1 sends with the new one, 2 ends the old one.
func (t *Transport) CryptoPhase(phase int) {
	switch phase {
	case 1:
		t.handle.SwitchCrypto()
	case 2:
		t.handle.FinishCrypto()
	}
}

// SetRelay says whether this node uses relays, and serves as one.
func (t *Transport) SetRelay(enabled bool) { t.handle.SetRelay(enabled) }

// Relay returns the node through which frames to another one pass, or 0 if they take a direct link.
func (t *Transport) Relay(to totem.NodeID) totem.NodeID {
	return totem.NodeID(t.handle.Relay(knet.NodeID(to)))
}

// Tunnel returns the channel of the nozzle device.
func (t *Transport) Tunnel() *knet.Tunnel { return t.handle.Tunnel() }

// SetNotices enables the datagrams that reach nodes with another nodelist.
func (t *Transport) SetNotices(user knet.Notices) { t.handle.SetNotices(user) }

// Notify sends such a datagram to a listed node.
func (t *Transport) Notify(to totem.NodeID, body []byte) { t.handle.Notify(knet.NodeID(to), body) }

// CheckInterfaces looks at the interfaces now.
func (t *Transport) CheckInterfaces() { t.handle.CheckInterfaces() }

// Send sends packets.
func (t *Transport) Send(batch []transport.Packet) {
	for i := range batch {
		if batch[i].To <= math.MaxUint16 {
			t.out = append(t.out, knet.Message{To: knet.NodeID(batch[i].To), Data: batch[i].Frame, Again: batch[i].Again})
		}
	}
	t.handle.Send(t.out)
	clear(t.out)
	t.out = t.out[:0]
}

// Echo implements transport.Echoer.
func (t *Transport) Echo(to totem.NodeID, id uint8, large bool) {
	t.handle.Echo(knet.NodeID(to), id, large)
}

// OnEcho implements transport.Echoer.
func (t *Transport) OnEcho(fn func(from totem.NodeID, id uint8)) {
	t.handle.OnEcho(func(from knet.NodeID, id uint8) { fn(totem.NodeID(from), id) })
}

// FrameSize implements transport.Sizer.
func (t *Transport) FrameSize() int { return t.handle.Whole() }

// Bequeath gives the guardian a frame for all others.
func (t *Transport) Bequeath(frame []byte) { t.handle.Bequeath(frame) }

// Discard drops what has arrived.
func (t *Transport) Discard() { t.handle.Discard() }

// receiver takes the messages of the handle.
type receiver Transport

// Receive passes the frames on that are for this node.
func (r *receiver) Receive(messages [][]byte) {
	kept := messages[:0]
	for _, m := range messages {
		h, err := wire.ParseHeader(m)
		if err == nil && h.Target != 0 && h.Target != r.set.Node {
			continue
		}
		kept = append(kept, m)
	}
	if len(kept) > 0 {
		r.handler.Receive(kept)
	}
}
