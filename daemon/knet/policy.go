package knet

// Policy says which links of several a message takes.
type Policy uint8

// The policies, with libknet's numbers.
const (
	// Passive takes the link with the highest priority that works.
	Passive Policy = iota
	// Active takes all links that work.
	Active
	// RoundRobin takes the links that work in turn.
	RoundRobin
)

func (p Policy) String() string {
	switch p {
	case Active:
		return "active"
	case RoundRobin:
		return "rr"
	}
	return "passive"
}

// choose appends those links of a host to use that carry the next messages. turn counts the batches that were sent.
//
// A round robin takes another link for each batch, not for each message. So the messages of a batch stay in order: since
// 1.34, libknet loses messages when an older number arrives late.
func (p Policy) choose(use []*link, host *host, turn int) []*link {
	return p.among(use, host, turn, host.trust())
}

// carriers is choose, or else the links that have only just timed out.
func (p Policy) carriers(use []*link, host *host, turn int) []*link {
	if host.reachable() {
		return p.choose(use, host, turn)
	}
	for _, l := range host.links {
		if l != nil && l.live.LastResort() && l.local.socket != nil {
			use = append(use, l)
		}
	}
	return use
}

// preferred returns the links that carry messages while none is doubted. A doubt ends without notice, so a choice that is
// stored or logged must not depend on it.
func (p Policy) preferred(host *host) []*link {
	return p.among(nil, host, 0, doubted)
}

// among applies the policy to the working links that have at least the given trust.
func (p Policy) among(use []*link, host *host, turn int, trust trust) []*link {
	first := len(use)
	var best *link
	for _, l := range host.links {
		switch {
		case l == nil || !l.live.Up() || l.trust() < trust:
		case p != Passive:
			use = append(use, l)
		case best == nil || l.local.set.Priority > best.local.set.Priority:
			best = l
		}
	}
	if best != nil {
		use = append(use, best)
	}
	if n := len(use) - first; p == RoundRobin && n > 1 {
		use[first] = use[first+turn%n]
		use = use[:first+1]
	}
	return use
}
