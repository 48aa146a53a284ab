package knet

import (
	"cmp"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/knet/internal/relay"
	"github.com/corosync-go/corosync/daemon/knet/packet"
)

// A relayed message is an ordinary message on each of its two hops, so fragmentation, compression, encryption and the choice
// of a link apply per hop. A relay forwards only on its direct links, and marks what it forwards; there can be no loop.

// relaying is the state of a handle for all relayed paths.
type relaying struct {
	enabled bool
	// active are the hosts that are reached through a relay. It is part of routes, and as current.
	active []*host
	// pending is sent at the end of the turn's input or timers: forwarded messages, probes and their replies.
	pending []Message
	batch   []Message
}

// The payloads of a relay probe.
var probeRequest, probeReply = []byte{0}, []byte{1}

// SetRelay says whether this node uses relays, and serves as one. That is off at first.
func (h *Handle) SetRelay(enabled bool) {
	if h.relay.enabled != enabled {
		h.relay.enabled = enabled
		for _, n := range h.hosts {
			n.touch()
		}
		h.wakeAt(h.env.Turns.Now())
	}
}

// Relay returns the node through which messages to a host pass, or 0 if they take a direct link.
func (h *Handle) Relay(id NodeID) NodeID {
	if n := h.byID[id]; n != nil {
		return n.via()
	}
	return 0
}

func (n *host) via() NodeID { return NodeID(n.route.Via()) }

// direct returns the condition of the links to the host.
func (n *host) direct(now clock.Instant) relay.Direct {
	state := relay.Failed
	for _, l := range n.links {
		switch {
		case l == nil || !l.live.Answered():
		case l.live.Up() && l.doubt == 0:
			return relay.Working
		case !l.live.Up() || now.Sub(l.doubt) < max(time.Duration(tuning.MissedPings)*l.live.Retry(), 2*l.live.ResponseTimeout()):
			state = relay.Uncertain
		}
	}
	return state
}

// checkRoutes queues the probes that are due for some hosts, and returns when it has to run again.
func (h *Handle) checkRoutes(hosts []*host, now clock.Instant) clock.Instant {
	var searches relay.Searches
	for _, n := range hosts {
		h.updateRoute(n, now, 0)
		searches.Add(now, &n.route)
	}
	next := clock.Never
	for _, n := range hosts {
		due := n.route.Due(now, searches)
		if due.Keepalive {
			h.queueRelayed(n.via(), n.ID, packet.RelayProbe, probeRequest)
		}
		for i := 0; i < len(h.hosts) && due.Candidates > 0; i++ {
			n.cursor = (n.cursor + 1) % len(h.hosts)
			via := h.hosts[(n.cursor+int(h.set.Node)+int(n.ID))%len(h.hosts)] // searches start at different relays
			if via.relays && via.via() == 0 && via.ID != n.via() && via.direct(now) != relay.Failed {
				h.queueRelayed(via.ID, n.ID, packet.RelayProbe, probeRequest)
				due.Candidates--
			}
		}
		next = min(next, due.Next)
	}
	return next
}

// updateRoute brings the route to a host up to date. replied, if not 0, is a relay through which the host has just replied.
func (h *Handle) updateRoute(n *host, now clock.Instant, replied NodeID) {
	before, direct := n.via(), n.direct(now)
	if !h.relay.enabled {
		n.route = relay.Route{}
	} else if n.route.Update(now, direct); replied != 0 {
		n.route.Reply(now, uint16(replied))
	}
	switch via := n.via(); {
	case via == before:
		return
	case via != 0:
		h.log.Warningf("relay: no direct link to %v works; relaying through %v", n, h.byID[via])
	case direct == relay.Working:
		h.log.Noticef("relay: the direct path to %v is in use again", n)
	default:
		h.log.Warningf("relay: %v is no longer reached through node %d", n, before)
	}
	h.routes.stale = true
}

func (h *Handle) queueRelayed(via, peer NodeID, channel uint8, data []byte) {
	h.relay.pending = append(h.relay.pending, Message{To: via, Data: data, channel: channel, peer: peer})
}

// sendPending must not run while control packets wait for a flush.
func (h *Handle) sendPending() {
	if len(h.relay.pending) == 0 {
		return
	}
	h.update()
	h.transmitHops(h.relay.pending)
	clear(h.relay.pending)
	h.relay.pending = h.relay.pending[:0]
}

// sendRelayed sends the copies of messages that pass through a relay.
func (h *Handle) sendRelayed(messages []Message) {
	batch := h.relay.batch
	for _, n := range h.relay.active {
		for i := range messages {
			if m := &messages[i]; m.To == 0 || m.To == n.ID {
				batch = append(batch, Message{To: n.via(), Data: m.Data, channel: packet.RelayData, peer: n.ID})
			}
		}
	}
	h.transmitHops(batch)
	clear(batch)
	h.relay.batch = batch[:0]
}

// transmitHops also uses the direct links that this node's own messages avoid. At the end of an outage, two nodes can choose
// each other as their relay, and would then drop each other's messages.
func (h *Handle) transmitHops(hops []Message) {
	r := &h.routes
	var avoided []*link
	for _, n := range h.relay.active {
		if slices.ContainsFunc(hops, func(m Message) bool { return m.To == n.ID }) {
			avoided = h.set.Policy.carriers(avoided, n, r.turn)
		}
	}
	if len(avoided) == 0 {
		h.transmit(hops)
		return
	}
	own := r.links
	r.links = slices.Concat(own, avoided)
	slices.SortStableFunc(r.links, func(a, b *link) int { return cmp.Compare(a.host.ID, b.host.ID) })
	r.fit()
	h.transmit(hops)
	r.links = own
	r.fit()
}

// receiveRelayed takes a message on a relay channel from a neighbour. It reports whether the message is for the handler.
// message stays valid until sendPending.
func (h *Handle) receiveRelayed(from *host, head *packet.DataHeader, message []byte) bool {
	peer := h.byID[NodeID(head.Peer)]
	switch {
	case !h.relay.enabled:
	case peer == nil || peer == from: // the nodelists may differ during a reload, which is no fault of the neighbour
	case head.Channel == packet.RelayData|packet.Forwarded:
		for _, l := range peer.links {
			if l != nil && l.live.LastResort() { // the peer has found a relay, but this node may have none
				l.live.Prolong(h.in.now)
			}
		}
		return true
	case head.Channel&packet.Forwarded == 0:
		if peer.relays {
			h.queueRelayed(peer.ID, from.ID, head.Channel|packet.Forwarded, message)
		}
	case string(message) == string(probeRequest):
		h.queueRelayed(from.ID, peer.ID, packet.RelayProbe, probeReply)
	case string(message) == string(probeReply):
		h.updateRoute(peer, h.in.now, from.ID)
		h.wakeAt(h.in.now)
	}
	return false
}
