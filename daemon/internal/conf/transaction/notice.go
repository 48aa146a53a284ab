package transaction

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	noticeInterval = 2 * tickInterval
	// StartDelay is how long a starting node that has quorum by itself listens for notices.
	StartDelay = 3 * noticeInterval
	// noticeMembers bounds the size of a notice.
	noticeMembers = 32
)

// notice tells a node outside a quorate ring which revision that ring has.
type notice struct {
	Cluster  string           `json:"cluster"` // a digest of the name
	UUID     string           `json:"uuid,omitempty"`
	Revision storage.Revision `json:"revision"`
	Members  []totem.NodeID   `json:"members"`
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
	n := notice{Cluster: storage.Digest([]byte(s.env.Config().Totem.ClusterName))}
	if uuid := s.running().uuid; uuid != "" {
		n.UUID = storage.Digest([]byte(uuid))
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
	// Unlisted nodes have either been added since, or been removed. A few removed ones must not stop the cluster.
	listed := func(id totem.NodeID) bool { return assess.Find(s.env.Config(), uint32(id)) != nil }
	if !slices.ContainsFunc(n.Members, listed) && len(n.Members) < min(len(s.env.Config().Nodes)/2+1, noticeMembers) {
		return
	}
	s.record.Superseded = &storage.Superseded{By: n.Revision, Revision: s.running().revision, Digest: s.running().digest}
	s.saveAfter(0)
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

func (s *Sync) superseded() *storage.Superseded {
	if x := s.record.Superseded; x != nil && x.Revision == s.running().revision && x.Digest == s.running().digest {
		return x
	}
	return nil
}

// promised returns the number that the next revision must exceed.
func (s *Sync) promised() uint64 {
	if x := s.superseded(); x != nil {
		return max(s.record.Promised, x.By.Number)
	}
	return s.record.Promised
}
