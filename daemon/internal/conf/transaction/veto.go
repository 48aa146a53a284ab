package transaction

import (
	"maps"
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/totem"
)

// standing is what this node knows of revisions that could make its votes wrong.
type standing struct {
	opinions  map[totem.NodeID]opinion // in this ring
	undecided bool                     // see opinion
	vetoed    bool                     // as votequorum knows it
	unbroken  bool                     // the node has had quorum ever since it was among most nodes
	since     clock.Instant            // of the notice that has superseded the file; 0 if it is to be reported at once
}

// opinion is a member's view of a new ring. It is sent before the member's votes, so it arrives before quorum is decided.
type opinion struct {
	Revision storage.Revision `json:"revision"`
	// Votes is as in runningFile. It is empty while the sender changes its votes, of which the ring may count either.
	Votes string `json:"votes"`
	// Majority says that the members have most votes in the nodelist of that revision.
	Majority bool `json:"majority"`
	// Undecided says that they have not in the one that the sender has staged, and that other nodes may have committed.
	Undecided bool `json:"undecided,omitempty"`
}

// Open reads the record of a starting daemon before it can decide on quorum, and reports whether transactions can change its
// files. It blocks.
func (s *Sync) Open() bool {
	if s.enabled = s.obstacle() == nil && s.store().Enabled(); s.enabled {
		s.record, s.recordErr = s.store().Load()
		s.opened = true
	}
	return s.Following()
}

// Veto reports whether this node must not have quorum, whatever the votes of its ring are. That is so while another ring has
// quorum with a later revision, and while members with different votes lack a majority by the latest ones. Their own votes
// would add up to a number that is right in neither revision. See also Undecided.
func (s *Sync) Veto() bool {
	s.standing.vetoed = s.superseded() != nil || s.disputed() || s.Undecided() != ""
	return s.standing.vetoed
}

// disputed leaves manual edits alone, which keep their revision.
func (s *Sync) disputed() bool {
	all := slices.Collect(maps.Values(s.standing.opinions))
	if len(all) == 0 {
		return false
	}
	if s.enabled && !s.committed() { // it announces nothing
		all = append(all, opinion{Votes: s.running().votes, Majority: true})
	}
	latest := all[0]
	for _, o := range all {
		if o.Revision.After(latest.Revision) || o.Revision == latest.Revision && !o.Majority && (latest.Majority || o.Votes < latest.Votes) {
			latest = o
		}
	}
	return !latest.Majority && slices.ContainsFunc(all, func(o opinion) bool {
		return o.Votes == "" || o.Revision != latest.Revision && o.Votes != latest.Votes
	})
}

// Undecided returns why the ring has no quorum after an interrupted change of votes beside a tie breaker, or "". As in joint
// consensus, a ring with a node that has staged the new votes needs most of those too.
func (s *Sync) Undecided() string {
	undecided := s.standing.undecided
	for _, o := range s.standing.opinions {
		undecided = undecided || o.Undecided
	}
	if !undecided {
		return ""
	}
	return "a change of votes was interrupted, and the missing nodes may have quorum with it, so these members refuse quorum"
}

func votesOf(c *config.Config) map[uint32]uint32 {
	votes := map[uint32]uint32{}
	for i := range c.Nodes {
		votes[c.Nodes[i].NodeID] = c.Nodes[i].Votes
	}
	return votes
}

func haveMost(members []totem.NodeID, votes map[uint32]uint32) bool {
	var present, all uint64
	for id, n := range votes {
		if all += uint64(n); slices.Contains(members, totem.NodeID(id)) {
			present += uint64(n)
		}
	}
	return 2*present > all
}

func (s *Sync) reviewVeto() {
	if before := s.standing.vetoed; s.Veto() != before {
		s.env.Reconsider()
	}
}

// announce sends this node's opinion of a ring.
func (s *Sync) announce(ring uint64, members []totem.NodeID) {
	s.standing.undecided = s.record.Undecided != nil && s.record.Staged.After(s.running().revision) && !haveMost(members, s.record.Undecided)
	if s.reviewVeto(); len(members) < 2 || !s.Following() || !s.committed() {
		return
	}
	f := s.running()
	s.multicast(&ordered{Ring: ring, Opinion: &opinion{f.revision, f.votes, haveMost(members, votesOf(s.env.Config())), s.standing.undecided}})
}

// announceChange precedes the use of a revision with other votes that this node has fetched.
func (s *Sync) announceChange(next *config.Config) {
	if members := s.env.Members(); len(members) > 1 {
		o := opinion{Revision: s.record.Installed, Majority: haveMost(members, votesOf(next))}
		s.multicast(&ordered{Opinion: &o})
		s.takeOpinion(s.self, o)
	}
}

func (s *Sync) takeOpinion(from totem.NodeID, o opinion) {
	if s.standing.opinions == nil {
		s.standing.opinions = map[totem.NodeID]opinion{}
	}
	s.standing.opinions[from] = o
	if x := s.superseded(); x != nil && !x.By.After(o.Revision) { // the node is in the ring of those that are up to date
		s.record.Superseded = nil
		s.saveAfter(0)
	}
	if s.record.Undecided != nil && s.idle() && s.unanimous() { // nobody has committed it
		s.record.Undecided = nil
		s.saveAfter(0)
	}
	s.reviewVeto()
}

// unanimous reports whether all listed nodes are members, and run this node's revision.
func (s *Sync) unanimous() bool {
	return !slices.ContainsFunc(s.env.Config().Nodes, func(n config.Node) bool {
		o, present := s.standing.opinions[totem.NodeID(n.NodeID)]
		return !present || o.Revision != s.running().revision
	})
}
