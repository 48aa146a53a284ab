package transaction

import (
	"bytes"
	"encoding/json"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	tickInterval = 200 * time.Millisecond
	// maxBackoff spaces the queries of a peer that cannot catch up or does not respond, and the attempts to catch up.
	maxBackoff = 3 * time.Second
	chunkBytes = 3 << 10
)

// catchUp works outside the ring, which a node with an old nodelist may be unable to join. A node queries each listed
// peer until that has announced the same revision, and fetches the file of a peer that announces a newer one.
type catchUp struct {
	alarm    clock.Alarm
	peers    map[totem.NodeID]*peer
	download *download
	adopting bool
	lag      lag
}

type peer struct {
	announced bool
	revision  storage.Revision
	ring      uint64
	backoff   time.Duration
	queryAt   clock.Instant
	notifyAt  clock.Instant
}

type download struct {
	from     totem.NodeID
	revision storage.Revision
	text     []byte
	deadline clock.Instant
}

func (s *Sync) peer(id totem.NodeID) *peer {
	if s.peers[id] == nil {
		s.peers[id] = &peer{}
	}
	return s.peers[id]
}

func (s *Sync) forgetPeers() {
	clear(s.peers)
	s.alarm.Set(s.env.Turns.Now())
}

func (s *Sync) unicast(to totem.NodeID, m direct) {
	m.Revision, m.Ring, m.Changing = s.running().revision, s.env.Ring().Seq, !s.idle()
	m.UUID, m.Uncommitted = s.running().uuid, !s.committed()
	if s.env.Quorate() && !s.isMember(to) {
		m.Members = s.env.Members()
	}
	s.env.Unicast(to, encode(m))
}

// tick stops once all listed nodes agree.
func (s *Sync) tick() {
	if s.running().revision.Number == 0 && s.record.Switch == nil && s.download == nil || s.obstacle() != nil {
		return
	}
	s.alarm.Set(s.env.Turns.Now().Add(tickInterval))
	agreed := s.queryPeers()
	if !s.idle() {
		return
	}
	if s.record.Switch != nil && (s.alternative() != nil || s.transport.acceptsNext) {
		s.retuneSoon() // a reload or a write to cmap makes the transport forget the alternative
	}
	if d := s.download; d != nil && d.deadline.Before(s.env.Turns.Now()) {
		s.download = nil
	} else if d != nil {
		s.fetch()
	}
	if agreed && s.download == nil {
		s.alarm.Stop()
		s.concludeSwitch()
	}
}

func (s *Sync) queryPeers() (agreed bool) {
	agreed = true
	nodes, now := s.env.Config().Nodes, s.env.Turns.Now()
	for i := range nodes {
		id := totem.NodeID(nodes[i].NodeID)
		p := s.peer(id)
		// An announcement from an earlier ring may predate the peer's commit.
		current := s.record.Switch == nil || p.ring == s.env.Ring().Seq && s.isMember(id)
		if id == s.self || p.announced && p.revision == s.running().revision && current {
			continue
		}
		agreed = false
		s.notify(id, p)
		if status, _ := s.env.NodeStatus(id); !status.Reachable && !s.isMember(id) {
			p.backoff, p.queryAt = 0, 0
		} else if !now.Before(p.queryAt) {
			p.backoff = min(p.backoff+tickInterval/2, maxBackoff)
			p.queryAt = now.Add(p.backoff)
			s.unicast(id, direct{Query: true})
		}
	}
	return agreed
}

// concludeSwitch deletes the key that is not in use.
func (s *Sync) concludeSwitch() {
	if s.record.Switch == nil || s.unfinished() {
		return
	}
	s.record.Switch = nil
	s.dropAlternative()
	s.saveRecord()
}

// Receive handles a message from outside the ring.
func (s *Sync) Receive(from totem.NodeID, body []byte) {
	var m direct
	if s.retired || s.obstacle() != nil || json.Unmarshal(body, &m) != nil {
		return
	}
	if own := s.running().uuid; own != "" && m.UUID != "" && own != m.UUID && !s.isMember(from) {
		return
	}
	s.isolateIfOutdated(&m)
	if m.Query {
		s.unicast(from, direct{})
	}
	if m.Changing || !s.idle() {
		return
	}
	p := s.peer(from)
	p.announced, p.revision, p.ring = true, m.Revision, m.Ring
	if m.Fetch != nil {
		s.serve(from, *m.Fetch)
	}
	switch d := s.download; {
	case m.Uncommitted || !m.Revision.After(s.running().revision):
	case d == nil || m.Revision.After(d.revision):
		s.startDownload(from, m.Revision)
	case m.Chunk != nil && from == d.from && m.Revision == d.revision && m.Chunk.Offset == len(d.text):
		s.receiveChunk(m.Chunk)
	}
}

// serve sends the file as it was committed, without later edits. Only if the history lacks it, the running file stands in.
func (s *Sync) serve(to totem.NodeID, offset int) {
	f := s.running()
	c := &chunk{Offset: offset, Digest: f.digest, Key: fingerprint(s.env.Config().Crypto.Key), Entry: s.latest}
	switch {
	case s.unfinished():
		c.Key, c.Entry = s.record.StagedKey, api.Entry{}
	case !s.committed():
		return
	}
	if c.Entry.Text == nil {
		c.Entry = api.Entry{Time: s.env.Wall(), Summary: "received from " + s.name(s.self), Text: f.text}
	} else if !bytes.Equal(c.Entry.Text, f.text) {
		c.Digest = storage.Digest(c.Entry.Text)
	}
	if c.Size = len(c.Entry.Text); offset < 0 || offset >= c.Size {
		return
	}
	c.Entry.Text = c.Entry.Text[offset:min(offset+chunkBytes, c.Size)]
	s.unicast(to, direct{Chunk: c})
}

func (s *Sync) startDownload(from totem.NodeID, r storage.Revision) {
	switch now := s.env.Turns.Now(); {
	case !r.After(s.newest()):
		if s.Behind() == "" {
			s.lagBehind(r, errReplaced)
		}
	case r.After(s.lag.revision) || !now.Before(s.lag.retryAt):
		s.download = &download{from: from, revision: r, deadline: now.Add(maxBackoff)}
		s.alarm.Set(now.Add(tickInterval))
		s.fetch()
	}
}

func (s *Sync) fetch() { s.unicast(s.download.from, direct{Fetch: new(len(s.download.text))}) }

func (s *Sync) receiveChunk(c *chunk) {
	d := s.download
	if c.Size > api.MaxText || len(c.Entry.Text) == 0 || c.Entry.Time.IsZero() { // release 0.4.0 sends an uncommitted file without a time
		return
	}
	d.text, d.deadline = append(d.text, c.Entry.Text...), s.env.Turns.Now().Add(maxBackoff)
	if len(d.text) < c.Size {
		s.fetch()
		return
	}
	s.download = nil
	if storage.Digest(d.text) != c.Digest || storage.RevisionOf(d.text) != d.revision {
		return // the peer has reloaded meanwhile
	}
	c.Entry.Text = d.text
	s.adopt(c.Entry, c.Key)
}
