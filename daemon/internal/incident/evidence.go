package incident

import "slices"

// pathKinds are the facts that many pairs of nodes report alike.
var pathKinds = []factKind{
	factRejected, factRefused, factUnheard, factLoss, factBlackHole, factSilent, factReachable, factErratic, factSlow, factRelayLost, factRemoved,
}

// evidence describes facts in their order. One sentence covers the paths from a set of nodes to a set of peers.
func evidence(facts []fact, name namer) []string {
	pending := paths{}
	for _, f := range slices.Backward(facts) {
		pending[f.on(f.Node, f.Peer)] = f
	}
	lines := []string{}
	for _, f := range facts {
		nodes, peers := []uint32{f.Node}, []uint32{f.Peer}
		if slices.Contains(pathKinds, f.Kind) {
			if !pending.cover(f, nodes, peers) {
				continue
			}
			nodes, peers = pending.widest(f)
			f = pending.take(f, nodes, peers)
		}
		if s := f.sentence(name, nodes, peers); s != "" && !slices.Contains(lines, s) {
			if lines = append(lines, s); len(lines) == maxEvidence {
				break
			}
		}
	}
	return lines
}

// on returns the same statement, without its measurements, about another path.
func (f *fact) on(node, peer uint32) fact {
	return fact{Kind: f.Kind, Node: node, Peer: peer, Via: f.Via, Text: f.Text}
}

// paths indexes facts by their statement.
type paths map[fact]fact

// cover reports whether f holds from each of nodes to each of peers.
func (p paths) cover(f fact, nodes, peers []uint32) bool {
	for _, node := range nodes {
		for _, peer := range peers {
			if _, ok := p[f.on(node, peer)]; !ok {
				return false
			}
		}
	}
	return true
}

// widest extends f greedily to more nodes and peers.
func (p paths) widest(f fact) (nodes, peers []uint32) {
	for o := range p {
		if o == f.on(o.Node, f.Peer) {
			nodes = append(nodes, o.Node)
		}
		if o == f.on(f.Node, o.Peer) {
			peers = append(peers, o.Peer)
		}
	}
	slices.Sort(nodes)
	slices.Sort(peers)
	if len(nodes) >= len(peers) {
		return nodes, slices.DeleteFunc(peers, func(peer uint32) bool { return !p.cover(f, nodes, []uint32{peer}) })
	}
	return slices.DeleteFunc(nodes, func(node uint32) bool { return !p.cover(f, []uint32{node}, peers) }), peers
}

// take removes those paths, and combines their measurements so that the sentence is true of all of them.
func (p paths) take(f fact, nodes, peers []uint32) fact {
	f.Sent, f.Answered = 0, 0
	for _, node := range nodes {
		for _, peer := range peers {
			o := p[f.on(node, peer)]
			delete(p, f.on(node, peer))
			if f.Sent, f.Answered = f.Sent+o.Sent, f.Answered+o.Answered; f.Kind == factSlow {
				f.Millis = max(f.Millis, o.Millis)
			} else {
				f.Millis = min(f.Millis, o.Millis)
			}
		}
	}
	return f
}
