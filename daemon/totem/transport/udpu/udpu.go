package udpu

import (
	"net/netip"
	"slices"

	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/onelink"
)

// socketBuffer is the size of the socket buffers in bytes, that of corosync.
const socketBuffer = 2179072

// Transport implements transport.Transport.
type Transport struct {
	onelink.Base
	socket    net.Socket
	announced bool // the members have been logged; changes are from now on
}

// New returns a transport that has not been started.
func New(env transport.Env, s transport.Settings) (*Transport, error) {
	t := &Transport{}
	t.Init(env, onelink.Parts{Name: "UDP/IP Unicast", Open: t.open, Announce: t.announce, Accept: t.Listed, Ways: t.ways, Send: t.Send, Unicast: true})
	return t, t.Apply(s)
}

// open opens the socket. Everything comes through it, so the order is that of arrival: a token never overtakes the
// multicasts of the node that sent it.
func (t *Transport) open(s net.State) (err error) {
	t.socket, err = t.Listen(netip.AddrPortFrom(s.Addr, t.Settings.Links[0].Port),
		net.Options{RecvBuffer: socketBuffer, SendBuffer: socketBuffer, FreeBind: s.Routed}, true)
	return err
}

// Apply takes new settings.
func (t *Transport) Apply(s transport.Settings) error {
	old := addresses(t.Settings.Members)
	if err := t.Base.Apply(&s); err != nil {
		return err
	}
	if !t.announced {
		return nil
	}
	now := addresses(s.Members)
	for _, a := range now {
		if !slices.Contains(old, a) {
			t.Log.Noticef("adding new UDPU member {%s}", a)
		}
	}
	for _, a := range old {
		if !slices.Contains(now, a) {
			t.Log.Noticef("removing UDPU member {%s}", a)
		}
	}
	return nil
}

// addresses are those of the members that have one.
func addresses(members []transport.Member) (list []netip.Addr) {
	for i := range members {
		if a := members[i].Addrs[0]; a.IsValid() {
			list = append(list, onelink.Plain(a))
		}
	}
	return list
}

// announce tells the log what is set up.
func (t *Transport) announce() {
	t.announced = true
	t.Log.Infof("Configuring link 0")
	for _, a := range addresses(t.Settings.Members) {
		t.Log.Noticef("adding new UDPU member {%s}", a)
	}
}

// Send sends multicasts to each member, and a unicast to the member that it is for.
//
// A unicast behind multicasts is the token. Its receiver is served last, and gets all of them in one message of several segments.
// So they pass the network stack once, and wake the receiver once. Only the last segment may be short, and that is the token.
func (t *Transport) Send(batch []transport.Packet) {
	if !t.Up() || len(t.Peers) == 0 {
		return
	}
	t.Mark(batch)
	for i := 0; i < len(batch); {
		if to := batch[i].To; to != 0 {
			if a := t.Peer(to); a != nil {
				t.run(batch[i : i+1])
				t.Tx.To(a)
			}
			i++
			continue
		}
		first := i
		for i < len(batch) && batch[i].To == 0 {
			i++
		}
		var last *net.Addr
		if i < len(batch) {
			last = t.Peer(batch[i].To)
		}
		if last == nil || len(t.Peers) > 1 {
			t.run(batch[first:i])
			for k := range t.Peers {
				if a := t.Peers[k].Addr; a != last {
					t.Tx.To(a)
				}
			}
		}
		if last != nil {
			i++
			t.run(batch[first:i])
			t.Tx.To(last)
		}
	}
	t.socket.Send(&t.Tx)
}

// ways are those to all peers.
func (t *Transport) ways() []net.Way {
	list := make([]net.Way, 0, len(t.Peers))
	for i := range t.Peers {
		list = append(list, t.Way(t.Peers[i].Addr.Addr()))
	}
	return list
}

// run starts a run of frames.
func (t *Transport) run(packets []transport.Packet) {
	t.Tx.NewRun()
	for k := range packets {
		t.Tx.Frame(packets[k].Frame)
	}
}
