package history

import "slices"

// SafeDelivery is what CheckLives requires of a message that was sent as safe. If a node delivers it
//
//   - before the transitional configuration, every member of the ring delivers it in that ring, or fails;
//   - after the transitional configuration, every member of that configuration does.
//
// The second rule has one limit. A member that does not complete the same recovery, and then also loses the sender, holds the
// message but cannot deliver it if it lies behind a gap.
//
// Nodes without safe delivery ([Life.AgreedOnly]) are not checked. If one of them continues into the next ring, the messages
// that it had delivered precede the transitional configuration on all nodes, so only the second rule applies to those.
const SafeDelivery Property = "safe-delivery"

// lifeSafe checks SafeDelivery.
func (c *checker) lifeSafe(ts []*lifeTrack) {
	agreedOnly := map[uint32]bool{}
	members := map[RingID]map[uint32]lifeStay{}
	for _, t := range ts {
		agreedOnly[t.Node] = agreedOnly[t.Node] || t.AgreedOnly
		for _, s := range t.stays {
			if members[s.ring] == nil {
				members[s.ring] = map[uint32]lifeStay{}
			}
			members[s.ring][t.Node] = lifeStay{t, s}
		}
	}
	for _, p := range ts {
		for _, s := range p.stays {
			mixed := slices.ContainsFunc(s.along, func(n uint32) bool { return agreedOnly[n] })
			for i := s.from; i < s.to && !p.AgreedOnly; i++ {
				step := p.Steps[i]
				if step.Kind != LifeDeliver || !c.sentSafe(step.Msg) {
					continue
				}
				transitional := i > s.trans || mixed && step.Time == p.Steps[s.trans].Time
				nodes := s.nodes
				if transitional {
					nodes = s.along
				}
				for _, n := range nodes {
					if q := members[s.ring][n]; !agreedOnly[n] && !c.honours(q, step.Msg, transitional && slices.Contains(s.along, step.Msg.Node)) {
						c.fail(SafeDelivery, []string{p.at(s.from), p.at(i)}, "node %d neither delivers this safe message in ring %v nor fails", n, s.ring)
					}
				}
			}
		}
	}
}

// lifeStay is the time of one node in one ring. Its track is nil if the node never installed the ring.
type lifeStay struct {
	track *lifeTrack
	stay
}

func (c *checker) sentSafe(m LifeMsg) bool {
	t := c.lifeOf[m]
	return t != nil && t.Steps[t.sent[m]].Safe
}

// honours reports whether a member delivers a safe message during its stay, or need not. The message may lie behind a gap if
// mayFollowGap is set.
func (c *checker) honours(q lifeStay, m LifeMsg, mayFollowGap bool) bool {
	if q.track == nil {
		return false
	}
	if at, ok := q.track.pos[m]; ok {
		return q.from < at && at < q.to
	}
	if q.ends {
		return q.track.Ended || !c.opt.Settled
	}
	return mayFollowGap && !slices.Contains(q.along, m.Node)
}

// gapless returns the step up to which the deliveries of a stay have no gap. Unconfirmed safe messages, and all that follow them,
// come after the transitional configuration. A message of a departed node shows that no gap has occurred before it.
func (c *checker) gapless(t *lifeTrack, s stay) int {
	for i := s.to - 1; i > s.trans && c.opt.Safe; i-- {
		if x := t.Steps[i]; x.Kind == LifeDeliver && !slices.Contains(s.along, x.Msg.Node) {
			return i + 1
		}
	}
	return s.trans
}
