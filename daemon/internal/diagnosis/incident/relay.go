package incident

// Relayed takes the nodes that are reached through a relay, with that relay. It is called with each Tick.
func (r *Recorder) Relayed(relays map[uint32]uint32) {
	for id, via := range relays {
		state := r.peer(id)
		state.via, state.relayedAt = via, r.env.Turns.Now()
	}
}

// lostRelays returns the paths to departed nodes whose relay has left too, now or just before.
func (r *Recorder) lostRelays(o *outage, rec *record) (facts []fact) {
	for _, d := range rec.Left {
		if state := r.peer(d.Node); state.via != 0 && !has(r.members, state.via) && o.began.Sub(state.relayedAt) <= maxTickGap {
			facts = append(facts, fact{Kind: factRelayLost, Node: r.env.Self, Peer: d.Node, Via: state.via})
		}
	}
	return facts
}
