package driver

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// OnDirect sets a function that receives all direct messages, including those of nodes outside the ring.
func (d *Driver) OnDirect(fn func(from totem.NodeID, msg []byte, foreign bool)) { d.onDirect = fn }

func (d *Driver) direct(o *srp.Output) {
	if d.onDirect != nil {
		d.onDirect(o.From, o.Frame, o.Foreign)
	}
	if o.Kind == srp.Direct {
		d.handler.Told(o.From, o.Frame, o.Foreign)
	}
}

// SendDirect is Tell for any listed node, with or without a ring.
func (d *Driver) SendDirect(to totem.NodeID, msg []byte) bool {
	if len(msg) > d.cfg.SRP.NetMTU || d.stopped {
		return false
	}
	c := wire.NoRing(d.cfg.SRP.NodeID)
	d.cfg.Transport.Send([]transport.Packet{{To: to, Frame: wire.AppendDirect(c.Append(nil), msg)}})
	return true
}

// Isolate stops or resumes all traffic except direct messages. To the ring protocol, that is a partition.
func (d *Driver) Isolate(isolated bool) { d.isolated = isolated }

func onlyDirect(frames [][]byte) [][]byte {
	return slices.DeleteFunc(slices.Clone(frames), func(frame []byte) bool {
		h, err := wire.ParseHeader(frame)
		_, direct := wire.ParseDirect(frame, wire.HoldCancelLen, h.Foreign)
		return err != nil || h.Type != wire.TypeHoldCancel || !direct
	})
}
