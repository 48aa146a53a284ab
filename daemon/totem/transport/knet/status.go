package knet

import (
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
)

// RingStatus describes the links: one character for each node in the order of their ids. It is n for this node, otherwise a
// digit: 1 for an enabled link, and 2 more if it is connected.
func (t *Transport) RingStatus() []totem.RingStatus {
	ids := make([]totem.NodeID, 0, len(t.set.Members))
	for i := range t.set.Members {
		ids = append(ids, t.set.Members[i].ID)
	}
	slices.Sort(ids)
	var list []totem.RingStatus
	for i := range t.set.Links {
		if !t.set.Links[i].Configured {
			continue
		}
		text := make([]byte, 0, len(ids))
		for _, id := range ids {
			if id == t.set.Node {
				text = append(text, 'n')
				continue
			}
			l := t.handle.Link(knet.NodeID(id), i)
			digit := byte('0')
			if l.Enabled {
				digit++
			}
			if l.Connected {
				digit += 2
			}
			text = append(text, digit)
		}
		list = append(list, totem.RingStatus{Name: fmt.Sprintf("%d %v", i, t.set.Links[i].Bind), Status: string(text)})
	}
	return list
}

// NodeStatus describes a node; nothing is said of unknown ones.
func (t *Transport) NodeStatus(id totem.NodeID, _ bool) (totem.NodeStatus, bool) {
	s := totem.NodeStatus{NodeID: id}
	if !slices.ContainsFunc(t.set.Members, func(m transport.Member) bool { return m.ID == id }) {
		return s, false
	}
	s.Reachable = id == t.set.Node || t.handle.Reachable(knet.NodeID(id))
	for i := range s.Links {
		if l := t.handle.Link(knet.NodeID(id), i); l.Enabled {
			s.Links[i] = totem.LinkStatus{
				Enabled: true, Connected: l.Connected, MTU: l.MTU, Src: l.Src.String(), Dst: l.To.String(),
			}
		}
	}
	return s, true
}

// Stats returns the counters of the sockets.
func (t *Transport) Stats() transport.Stats {
	tx, rx := t.handle.Sent(), t.handle.Received()
	return transport.Stats{
		TxDatagrams: tx.Datagrams, TxBytes: tx.Bytes, TxCalls: tx.Calls, TxErrors: tx.Errors,
		RxDatagrams: rx.Datagrams, RxBytes: rx.Bytes, RxCalls: rx.Calls, RxTruncated: rx.Truncated,
		RxRejected: t.handle.Rejected(),
	}
}

// KnetStats returns the counters of the whole transport.
func (t *Transport) KnetStats() knet.HandleStats { return t.handle.Stats() }

// KnetLinks calls each for every link to every node, this one among them, in the order of the configuration.
func (t *Transport) KnetLinks(each func(id totem.NodeID, link int, s knet.LinkStats)) {
	for i := range t.set.Members {
		t.KnetLinksTo(t.set.Members[i].ID, each)
	}
}

// KnetLinksTo is KnetLinks for one node.
func (t *Transport) KnetLinksTo(id totem.NodeID, each func(id totem.NodeID, link int, s knet.LinkStats)) {
	for link := range totem.MaxLinks {
		if s := t.handle.Link(knet.NodeID(id), link); s.Enabled {
			each(id, link, s.LinkStats)
		}
	}
}

// ClearKnetStats sets all of these counters to zero.
func (t *Transport) ClearKnetStats() { t.handle.ClearStats() }
