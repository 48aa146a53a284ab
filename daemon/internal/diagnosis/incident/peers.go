package incident

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// peerState is what the recorder tracks of another node between outages.
type peerState struct {
	removed    bool // by a reload, while it was a member
	narrowedAt clock.Instant
	// rejectedSince is when its packets began to be rejected, or 0. recorded says that an incident has reported it.
	rejectedSince clock.Instant
	recorded      bool
	reason        string
	// via is the relay through which it was last reached, at relayedAt.
	via       uint32
	relayedAt clock.Instant
}

func (r *Recorder) peer(id uint32) *peerState {
	if r.peers[id] == nil {
		r.peers[id] = &peerState{}
	}
	return r.peers[id]
}

// Tick looks for faults that interrupt no ring, and retries a held account. It is called every second or two.
func (r *Recorder) Tick() {
	if r.heldBack {
		r.sendSoon()
	}
	if r.env.Network == nil || r.members == nil || r.run.State == stateReplaced {
		return
	}
	if r.linksDown() == "" {
		r.linksUpAt = r.env.Turns.Now()
	}
	r.checkPeers()
	r.checkStall()
	r.tally.settle(r.tokenAt)
	r.timeQuorumLoss()
}

// checkPeers reports nodes that cannot join, and has a path whose MTU has dropped confirmed by a survey.
func (r *Recorder) checkPeers() {
	now := r.env.Turns.Now()
	var narrowed []uint32
	for _, id := range r.listed {
		seen, state := r.env.Network.Peer(totem.NodeID(id)), r.peer(id)
		if seen.NarrowedAt != state.narrowedAt && len(narrowed) < 2 {
			narrowed = append(narrowed, id)
		}
		state.narrowedAt, state.reason = seen.NarrowedAt, seen.Reason
		switch {
		case has(r.members, id) || seen.RejectedAt == 0 || now.Sub(seen.RejectedAt) > 2*r.timeouts.Token:
			state.rejectedSince, state.recorded = 0, false
		case state.rejectedSince == 0:
			state.rejectedSince = seen.RejectedAt
		case !state.recorded && seen.RejectedAt > state.rejectedSince:
			state.recorded = true
			rec := r.newRecord(ipcmsg.IncidentRejected, state.rejectedSince, 0)
			rec.Basis.Own = []fact{{Kind: factRejected, Node: r.env.Self, Peer: id, Text: seen.Reason}}
			r.add(rec)
			r.update(rec)
		}
	}
	r.startSurvey(&outage{began: now}, narrowed)
}

// Rejected returns the nodes that cannot join because their packets are invalid, with the reason.
func (r *Recorder) Rejected() map[uint32]string {
	nodes := map[uint32]string{}
	for id, state := range r.peers {
		if state.recorded && !has(r.members, id) && has(r.listed, id) {
			nodes[id] = state.reason
		}
	}
	return nodes
}

// linksDown describes the local interfaces if all are down, and is empty otherwise.
func (r *Recorder) linksDown() string {
	var parts []string
	for _, i := range r.env.Network.Interfaces() {
		switch {
		case i.NoCarrier:
			parts = append(parts, fmt.Sprintf("the interface of %v had no carrier", i.Configured))
		case i.Up || i.Routed && i.Index == 0:
			return ""
		default:
			parts = append(parts, fmt.Sprintf("no active interface had the address %v", i.Configured))
		}
	}
	return strings.Join(parts, "; ")
}

// observeInterfaces blames the local interfaces if they went down as the outage began. An address on an interface that
// has long been down may work through another one.
func (r *Recorder) observeInterfaces(o *outage) {
	if r.env.Network == nil || slices.ContainsFunc(o.facts, func(f fact) bool { return f.Kind == factInterface }) {
		return
	}
	const tickSlack = 4 * time.Second // linksUpAt is as old as the last Tick
	switch down := r.linksDown(); {
	case down == "":
		r.linksUpAt = r.env.Turns.Now()
	case o.began.Sub(r.linksUpAt) <= tickSlack && r.linksUpAt.Sub(o.began) <= r.timeouts.Token:
		o.facts = addFacts(o.facts, fact{Kind: factInterface, Node: r.env.Self, Text: down})
	}
}
