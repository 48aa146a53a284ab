package confsync

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/conffiles"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	noticeInterval = 2 * tickInterval
	// StartDelay is how long a starting node that has quorum by itself listens for notices.
	StartDelay = 3 * noticeInterval
	// noticeMembers bounds the size of a notice.
	noticeMembers = 32
)

// standing is what this node knows of revisions that could make its votes wrong.
type standing struct {
	opinions map[totem.NodeID]opinion // in this ring
	vetoed   bool                     // as votequorum knows it
	since    clock.Instant            // of the notice that has superseded the file; 0 if it is to be reported at once
}

// opinion is a member's view of a new ring. It is sent before the member's votes, so it arrives before quorum is decided.
type opinion struct {
	Revision conffiles.Revision `json:"revision"`
	// Majority says that the members have most votes in the nodelist of that revision.
	Majority bool `json:"majority"`
}

// notice tells a node outside a quorate ring which revision that ring has.
type notice struct {
	Cluster  string             `json:"cluster"` // a fingerprint of the name
	UUID     string             `json:"uuid,omitempty"`
	Revision conffiles.Revision `json:"revision"`
	Members  []totem.NodeID     `json:"members"`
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
// quorum with a later revision, and while members with different revisions lack a majority by the latest one. Their own votes
// would add up to a number that is right in neither revision.
func (s *Sync) Veto() bool {
	s.standing.vetoed = s.superseded() != nil || s.disputed()
	return s.standing.vetoed
}

func (s *Sync) superseded() *conffiles.Superseded {
	if x := s.record.Superseded; x != nil && x.Revision == s.running().revision && x.Digest == s.running().digest {
		return x
	}
	return nil
}

func (s *Sync) disputed() bool {
	var latest opinion
	for _, o := range s.standing.opinions {
		if o.Revision.After(latest.Revision) {
			latest = o
		}
	}
	mixed := s.enabled && latest.Revision.After(s.newest())
	for _, o := range s.standing.opinions {
		mixed = mixed || o.Revision != latest.Revision
	}
	return mixed && !latest.Majority
}

func (s *Sync) reviewVeto() {
	if before := s.standing.vetoed; s.Veto() != before {
		s.env.Reconsider()
	}
}

// promised returns the number that the next revision must exceed.
func (s *Sync) promised() uint64 {
	if x := s.superseded(); x != nil {
		return max(s.record.Promised, x.By.Number)
	}
	return s.record.Promised
}

// announce sends this node's opinion of a ring.
func (s *Sync) announce(ring uint64, members []totem.NodeID) {
	if s.reviewVeto(); len(members) < 2 || !s.Following() || !s.committed() {
		return
	}
	var present, all uint64
	for _, n := range s.env.Config().Nodes {
		if all += uint64(n.Votes); slices.Contains(members, totem.NodeID(n.NodeID)) {
			present += uint64(n.Votes)
		}
	}
	s.multicast(&ordered{Ring: ring, Opinion: &opinion{s.running().revision, 2*present > all}})
}

func (s *Sync) takeOpinion(from totem.NodeID, o opinion) {
	if s.standing.opinions == nil {
		s.standing.opinions = map[totem.NodeID]opinion{}
	}
	s.standing.opinions[from] = o
	if x := s.superseded(); x != nil && !x.By.After(o.Revision) { // the node is in the ring of those that are up to date
		s.record.Superseded = nil
		s.saveAlarm.Set(s.env.Turns.Now())
	}
	s.reviewVeto()
}

// Notice returns the notice for nodes outside the ring, or nil if there is nothing to tell.
func (s *Sync) Notice() []byte {
	if s.loading || s.retired || s.running().revision.Number == 0 || !s.committed() || s.obstacle() != nil || !s.env.Quorate() {
		return nil
	}
	n, members := s.identity(), s.env.Members()
	n.Revision, n.Members = s.running().revision, members[:min(len(members), noticeMembers)]
	return encode(n)
}

func (s *Sync) identity() notice {
	n := notice{Cluster: fingerprint([]byte(s.env.Config().Totem.ClusterName))}
	if uuid := s.running().uuid; uuid != "" {
		n.UUID = fingerprint([]byte(uuid))
	}
	return n
}

func (s *Sync) notify(id totem.NodeID, p *peer) {
	if now := s.env.Turns.Now(); !s.isMember(id) && !now.Before(p.notifyAt) {
		p.notifyAt = now.Add(noticeInterval - time.Millisecond)
		s.env.Notify(id, s.Notice())
	}
}

// Noticed takes a notice.
func (s *Sync) Noticed(body []byte) {
	var n notice
	if json.Unmarshal(body, &n) == nil {
		s.env.Turns.Next(func() { s.takeNotice(&n) })
	}
}

func (s *Sync) takeNotice(n *notice) {
	if !s.Following() || s.superseded() != nil || !n.Revision.After(s.newest()) {
		return
	}
	own := s.identity()
	related := n.Cluster == own.Cluster
	if n.UUID != "" && own.UUID != "" {
		related = n.UUID == own.UUID
	}
	// Rings with a common member do not both exist: one of the two nodes has yet to notice a membership change.
	if !related || slices.Contains(n.Members, s.self) || slices.ContainsFunc(n.Members, s.isMember) {
		return
	}
	s.record.Superseded = &conffiles.Superseded{By: n.Revision, Revision: s.running().revision, Digest: s.running().digest}
	s.saveAlarm.Set(s.env.Turns.Now())
	s.standing.since = s.env.Turns.Now()
	if votes := s.env.Votes(nil); votes != nil && votes.Quorate {
		s.standing.since = 0
		s.env.Log.Errorf("Giving up quorum: %s", s.Outdated())
	}
	s.reviewVeto()
}

// Outdated returns why this node has given up quorum, or "". A node that returns normally catches up before it is reported.
func (s *Sync) Outdated() string {
	x := s.superseded()
	if x == nil || s.standing.since != 0 && s.env.Turns.Now().Sub(s.standing.since) < maxBackoff {
		return ""
	}
	return fmt.Sprintf("this node has configuration revision %d, but its cluster is running without it at revision %d", x.Revision.Number, x.By.Number)
}
