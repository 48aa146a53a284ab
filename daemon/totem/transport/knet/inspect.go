package knet

import (
	"github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
)

type inspector struct{ *Transport }

// Inspector returns the source of evidence about network faults.
func (t *Transport) Inspector() transport.Inspector { return inspector{t} }

func (t inspector) Probe(to totem.NodeID, id uint8, large bool) {
	t.handle.Probe(knet.NodeID(to), id, large)
}

func (t inspector) OnProbeReply(fn func(from totem.NodeID, id uint8, large bool)) {
	t.handle.OnProbeReply(func(from knet.NodeID, id uint8, large bool) { fn(totem.NodeID(from), id, large) })
}

func (t inspector) Interfaces() (list []transport.Interface) {
	for i := range t.set.Links {
		if l := &t.set.Links[i]; l.Configured {
			list = append(list, transport.Interface{Link: i, Configured: l.Bind, State: t.handle.Interface(i)})
		}
	}
	return list
}

func (t inspector) Peer(id totem.NodeID) transport.PeerEvidence {
	return transport.PeerEvidence(t.handle.Evidence(knet.NodeID(id)))
}
