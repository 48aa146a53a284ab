package incident

import (
	"fmt"
	"slices"
	"strings"
)

// evidence describes facts in their order. One sentence covers all paths on which the same was observed.
func evidence(facts []fact, name namer) []string {
	groups := map[fact]paths{}
	for _, f := range facts {
		if key := f.statement(); f.Peer != 0 && !groups[key].has(f.Node, f.Peer) {
			groups[key] = append(groups[key], f)
		}
	}
	combined := map[fact]string{}
	for key, group := range groups {
		combined[key] = group.sentence(name)
	}
	lines := []string{}
	for _, f := range facts {
		s := combined[f.statement()]
		if s == "" {
			s = f.sentence(name)
		}
		if s != "" && len(lines) < maxEvidence && !slices.Contains(lines, s) {
			lines = append(lines, s)
		}
	}
	return lines
}

// statement is the fact without its path and its measurements.
func (f *fact) statement() fact { return fact{Kind: f.Kind, Via: f.Via, Text: f.Text} }

// paths are facts with the same statement.
type paths []fact

func (p paths) has(node, peer uint32) bool {
	return slices.ContainsFunc(p, func(f fact) bool { return f.Node == node && f.Peer == peer })
}

// sentence is empty unless there are several paths, of a kind that can be combined.
func (p paths) sentence(name namer) string {
	if len(p) < 2 {
		return ""
	}
	sent, lost, shortest, longest := 0, 0, p[0].Millis, p[0].Millis
	var inbound paths
	for _, f := range p {
		sent, lost, shortest, longest = sent+f.Sent, lost+f.Sent-f.Answered, min(shortest, f.Millis), max(longest, f.Millis)
		inbound = append(inbound, fact{Node: f.Peer, Peer: f.Node})
	}
	var what string
	switch p[0].Kind {
	case factRejected:
		return fmt.Sprintf("Packets %s were rejected%s.", inbound.list(name), detail(p[0].Text))
	case factRefused:
		what = "Packets were refused, so no daemon was listening or a firewall rejects them"
	case factUnheard:
		what, p = "No traffic arrived, although the sender was running", inbound
	case factLoss:
		what = fmt.Sprintf("%d of %d probes were lost at random", lost, sent)
	case factErratic:
		what = fmt.Sprintf("%d of %d probes were lost", lost, sent)
	case factBlackHole:
		what = fmt.Sprintf("Small probes were answered, but none of %d of full size", sent)
	case factSilent:
		what = "No probe was answered for " + millis(shortest)
	case factReachable:
		what = "Probes were answered throughout"
	case factSlow:
		what = "Probes were answered, but took up to " + millis(longest)
	case factRelayLost:
		what = "There was no direct link, and the relay " + name(p[0].Via) + " left"
	default:
		return ""
	}
	return what + ": " + p.list(name) + "."
}

// list names the paths, as in "between n1, n2 and n5; from n3 to n4".
func (p paths) list(name namer) string {
	const shown = 6
	var parts []string
	for p = slices.Clone(p); len(p) > 0 && len(parts) < shown; {
		nodes, peers := p.widest()
		format, mutual := "from %s to %s", p.cover(peers, nodes)
		if mutual {
			format = "between %s and %s"
		}
		parts = append(parts, fmt.Sprintf(format, name.list(nodes), name.list(peers)))
		named := func(node, peer uint32) bool { return slices.Contains(nodes, node) && slices.Contains(peers, peer) }
		p = slices.DeleteFunc(p, func(f fact) bool { return named(f.Node, f.Peer) || mutual && named(f.Peer, f.Node) })
	}
	if len(p) > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", len(p)))
	}
	return strings.Join(parts, "; ")
}

// cover reports whether there is a path from each of nodes to each of peers.
func (p paths) cover(nodes, peers []uint32) bool {
	for _, node := range nodes {
		if slices.ContainsFunc(peers, func(peer uint32) bool { return !p.has(node, peer) }) {
			return false
		}
	}
	return true
}

// widest extends the first path greedily to sets that are covered.
func (p paths) widest() (nodes, peers []uint32) {
	for _, f := range p {
		if f.Peer == p[0].Peer {
			nodes = append(nodes, f.Node)
		}
		if f.Node == p[0].Node {
			peers = append(peers, f.Peer)
		}
	}
	slices.Sort(nodes)
	slices.Sort(peers)
	if len(nodes) >= len(peers) {
		return nodes, slices.DeleteFunc(peers, func(peer uint32) bool { return !p.cover(nodes, []uint32{peer}) })
	}
	return slices.DeleteFunc(nodes, func(node uint32) bool { return !p.cover([]uint32{node}, peers) }), peers
}

// absenceEvidence says how long the nodes that have joined were away, in one sentence for those that left together.
func (r *Recorder) absenceEvidence(rec *record) (lines []string) {
	var order []*record
	nodes := map[*record][]uint32{}
	for _, id := range rec.Joined {
		if last := r.lastDeparture(id); last != nil {
			if nodes[last] = append(nodes[last], id); len(nodes[last]) == 1 {
				order = append(order, last)
			}
		}
	}
	for _, last := range order[:min(len(order), maxEvidence)] {
		verb := "was"
		if len(nodes[last]) > 1 {
			verb = "were"
		}
		lines = append(lines, fmt.Sprintf("%s %s absent for %s; see incident %d.",
			namer(r.name).list(nodes[last]), verb, millis(rec.Time.Sub(last.Time).Milliseconds()), last.ID))
	}
	return lines
}
