package udp

import (
	"errors"
	"fmt"
	"net/netip"

	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/onelink"
)

// socketBuffer is the size of the socket buffers in bytes, that of corosync.
const socketBuffer = 1048576

// Transport implements transport.Transport.
type Transport struct {
	onelink.Base
	socket net.Socket // sends everything
	group  netip.Addr
	all    *net.Addr // the group or the broadcast address

	mcastErrors uint64 // in a row
}

// New returns a transport that has not been started.
func New(env transport.Env, s transport.Settings) (*Transport, error) {
	t := &Transport{}
	t.Init(env, onelink.Parts{Name: "UDP/IP Multicast", Open: t.open, Accept: t.accept, Ways: t.ways, Send: t.Send,
		Announce: func() { t.Log.Infof("Configuring link 0") }})
	return t, t.Apply(s)
}

// Apply takes new settings.
func (t *Transport) Apply(s transport.Settings) error {
	group, err := groupOf(&s.Links[0])
	if err != nil {
		return err
	}
	old := t.group
	t.group = group
	if err := t.Base.Apply(&s); err != nil {
		t.group = old
		return err
	}
	t.all = t.Addr(group)
	return nil
}

// groupOf returns the address that multicasts go to.
func groupOf(l *transport.LinkSettings) (netip.Addr, error) {
	group, bind4 := l.Group.Unmap(), l.Bind.Unmap().Is4()
	switch {
	case l.Broadcast && !bind4:
		return group, errors.New("udp: broadcast needs IPv4")
	case l.Broadcast:
		return netip.AddrFrom4([4]byte{255, 255, 255, 255}), nil
	case !group.IsMulticast():
		return group, fmt.Errorf("udp: %v is not a multicast address", l.Group)
	case group.Is4() != bind4:
		return group, fmt.Errorf("udp: multicast address %v and local address %v are of different families", l.Group, l.Bind)
	}
	return group, nil
}

// open opens the sockets. Multicasts are read before unicasts: they were sent before the token that may wait in the other
// socket. A token that arrives while they are read is younger than those read, and the protocol asks again for what it
// has overtaken.
func (t *Transport) open(s net.State) (err error) {
	port := t.Settings.Links[0].Port
	o := net.Options{ReuseAddr: true, RecvBuffer: socketBuffer, SendBuffer: socketBuffer}
	o.Multicast = &net.Multicast{Group: t.group, Local: s.Addr, TTL: int(t.Settings.Links[0].TTL)}
	if t.socket, err = t.Listen(netip.AddrPortFrom(s.Addr, port-1), o, false); err != nil {
		return err
	}
	o.Multicast = &net.Multicast{Group: t.group, Local: s.Addr, Join: true}
	if _, err = t.Listen(netip.AddrPortFrom(t.group, port), o, true); err != nil {
		return err
	}
	o.Multicast = nil
	_, err = t.Listen(netip.AddrPortFrom(s.Addr, port), o, true)
	t.all = t.Addr(t.group)
	return err
}

// Send sends packets: multicasts once, unicasts to their target.
func (t *Transport) Send(batch []transport.Packet) {
	if !t.Up() {
		return
	}
	t.Mark(batch)
	multicasts := false
	for i := 0; i < len(batch); {
		t.Tx.NewRun()
		if to := batch[i].To; to != 0 {
			if a := t.Peer(to); a != nil {
				t.Tx.Frame(batch[i].Frame)
				t.Tx.To(a)
			}
			i++
			continue
		}
		for ; i < len(batch) && batch[i].To == 0; i++ {
			t.Tx.Frame(batch[i].Frame)
		}
		t.Tx.To(t.all)
		multicasts = true
	}
	before := t.Tx.Stats.Errors
	t.socket.Send(&t.Tx)
	if multicasts {
		if t.Tx.Stats.Errors != before {
			t.mcastErrors++
		} else {
			t.mcastErrors = 0
		}
	}
}

// ways is the one to the group.
func (t *Transport) ways() []net.Way { return []net.Way{t.Way(t.group)} }

// accept drops what this node sent itself, for broadcasts come back, and strangers. Anybody can speak to the group, but a token only reaches
// nodes that are listed: a ring with another one never stands. C has no such check, and its rings stand still for as long as a stranger speaks.
func (t *Transport) accept(from netip.Addr) bool { return from != t.Local() && t.Listed(from) }

// Stats returns the counters.
func (t *Transport) Stats() transport.Stats {
	s := t.Base.Stats()
	s.MulticastErrors = t.mcastErrors
	return s
}
