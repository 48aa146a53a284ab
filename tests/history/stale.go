package history

import (
	"cmp"
	"slices"
	"time"
)

// What CheckQuorum looks for between two decisions.
const (
	// Stale: a node that has lost its ring, or is in one that has too few votes, does not go on to say that it is quorate,
	// whatever becomes of the synchronisation.
	Stale Property = "stale-quorum"
	// Steady: quorum is not lost for nothing: who says so before a synchronisation has decided has lost somebody.
	Steady Property = "steady-quorum"
)

// tooFew is how long a node may say that it is quorate in a ring that has not enough votes. It knows that at once.
const tooFew = 100 * time.Millisecond

// early says whether a loss is told before a synchronisation has decided on it, and checks that there is a reason.
func (c *quorumChecker) early(v *voter, i int) bool {
	next := len(v.t.Steps)
	for k := i + 1; k < len(v.t.Steps); k++ {
		s := v.t.Steps[k]
		if s.Kind == LifeQuorum && !s.Quorate && s.Ring == v.t.Steps[i].Ring {
			continue // the same again
		}
		if s.Kind == LifeRegular || s.Kind == LifeSynced || s.Kind == LifeQuorum {
			next = k
			break
		}
	}
	if next < len(v.t.Steps) {
		switch kind := v.t.Steps[next].Kind; {
		case v.synced < 0 && kind == LifeSynced, v.synced >= 0 && kind != LifeRegular:
			return false
		}
	}
	isolated := c.rules.Silence > 0 && v.t.Steps[i].NoToken >= c.rules.Silence
	// A minority has its quorum from the device, which may prefer another partition at any time.
	own, total := c.rules.weigh(v.t.Steps[v.told].Nodes)
	borrowed := c.rules.DeviceVotes > 0 && 2*own <= total-c.rules.DeviceVotes
	if !borrowed && !c.rules.splits() && !c.rules.Removed && !c.rules.Replaced && !isolated && !c.parted(v, i) && !c.absent(v, i) {
		c.about(v.t.Node).fail(Steady, []string{v.t.at(v.told), v.t.at(i)}, "quorum is lost with two rotations in %v, but all are there", v.t.Steps[i].NoToken)
	}
	return true
}

// parted says whether a member of the membership that v was told last has not come along with it: it is missing in this ring or
// in the next one, or was in another ring meanwhile. That may have been before v was told: a process that stands still in the
// middle of a synchronisation finds the rest of it when it goes on.
func (c *quorumChecker) parted(v *voter, i int) bool {
	last := v.t.Steps[v.told]
	since := last.Time
	for _, r := range c.rings {
		if r.Ring == last.Ring {
			since = min(since, r.Time)
		}
	}
	own := 0
	for k := v.told + 1; k < len(v.t.Steps); k++ {
		s := v.t.Steps[k]
		if s.Kind != LifeRegular {
			continue
		}
		if !within(last.Nodes, s.Nodes) {
			return true
		}
		if own++; k > i {
			for _, r := range c.rings {
				if r.Time > since && r.Time <= s.Time && !slices.Contains(r.Nodes, v.t.Node) && common(r.Nodes, last.Nodes) > 0 {
					return true
				}
			}
			return false
		}
	}
	return true // it has found no ring since
}

// absent says whether a member of the membership that v was told last did not run lately. After the consensus timeout it counts as
// dead, although it may come back into the next ring.
func (c *quorumChecker) absent(v *voter, i int) bool {
	last, at := v.t.Steps[v.told], v.t.Steps[i].Time
	for _, l := range c.lives {
		if l.Node == v.t.Node || !slices.Contains(last.Nodes, l.Node) || len(l.Steps) == 0 {
			continue
		}
		if end := l.Steps[len(l.Steps)-1].Time; l.Ended && end > last.Time && end <= at {
			return true
		}
		for _, s := range l.Steps {
			if (s.Kind == LifeStands || s.Kind == LifeGoesOn) && s.Time <= at && micros(at-s.Time) <= c.rules.Stale {
				return true
			}
		}
	}
	return false
}

// word is what a node says at a moment.
type word struct {
	time    int64
	life    int
	ring    RingID
	nodes   []uint32
	quorate bool
	step    int      // the decision
	view    []uint32 // its members
}

// stale looks for nodes that go on to say that they are quorate when another ring is, or when their own has too few members.
func (c *quorumChecker) stale(lives []*Life) {
	var words []word
	end := int64(0)
	for l, life := range lives {
		w, says := word{life: l}, false
		for i, s := range life.Steps {
			end = max(end, s.Time)
			switch s.Kind {
			case LifeRegular:
				w.ring, w.nodes = s.Ring, s.Nodes
			case LifeQuorum:
				says, w.step, w.view = s.Quorate, i, s.Nodes
			case LifeStands, LifeGoesOn:
			default:
				continue
			}
			w.time, w.quorate = s.Time, says && s.Kind != LifeStands
			words = append(words, w)
		}
		if life.Ended && len(life.Steps) > 0 {
			words = append(words, word{life: l, time: life.Steps[len(life.Steps)-1].Time})
		}
	}
	slices.SortStableFunc(words, func(a, b word) int { return cmp.Compare(a.time, b.time) })
	now := make([]word, len(lives))
	since := make([][]int64, len(lives)) // of each pair: from when on both say so in different rings; 0 if they do not
	alone := make([]int64, len(lives))   // of each: from when on it says so among too few
	for i := range since {
		since[i] = make([]int64, len(lives))
	}
	// One of two is not in the ring of the other. A ring that one has installed and the other has missed parts nobody.
	apart := func(a, b word) bool {
		if c.rules.DeviceVotes > 0 { // any ring may yet get the device's votes, so clients act on none before its decision
			a.nodes, b.nodes = a.view, b.view
		}
		return a.ring != b.ring && !(slices.Contains(a.nodes, lives[b.life].Node) && slices.Contains(b.nodes, lives[a.life].Node))
	}
	at := func(w word) string { return (&lifeTrack{Life: lives[w.life]}).at(w.step) }
	// check ends a stretch of time, or begins one.
	check := func(from *int64, wrong bool, time int64, bound time.Duration, events func() []string, text string, nodes ...uint32) {
		switch {
		case wrong && *from == 0:
			*from = time
		case !wrong && *from != 0:
			if d := micros(time - *from); bound > 0 && d > bound {
				c.about(nodes...).fail(Stale, events(), text, clockOf(*from), d, bound)
			}
			*from = 0
		}
	}
	put := func(w word) {
		old := now[w.life]
		now[w.life] = w
		check(&alone[w.life], w.quorate && c.rules.outvoted(w.nodes), w.time, tooFew, func() []string { return []string{at(old)} },
			"from %s on a node says for %v that it is quorate in a ring with too few votes; allowed are %v", lives[w.life].Node)
		for o := range now {
			if o == w.life {
				continue
			}
			a, b := min(o, w.life), max(o, w.life)
			check(&since[a][b], w.quorate && now[o].quorate && apart(w, now[o]), w.time, c.rules.Stale,
				func() []string { return []string{at(old), at(now[o])} },
				"from %s on two nodes of different rings say for %v that they are quorate; allowed are %v", lives[a].Node, lives[b].Node)
		}
	}
	for _, w := range words {
		put(w)
	}
	for l := range lives {
		put(word{life: l, time: end})
	}
}

func micros(us int64) time.Duration { return time.Duration(us) * time.Microsecond }
