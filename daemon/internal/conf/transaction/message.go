package transaction

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/totem"
)

// round is a step of a transaction. Each member sends one report in each. The numbers are on the wire.
type round int

const (
	roundHello round = iota
	roundCheck
	roundDecide
	roundStage
	roundTrial
	roundInstall
)

// ordered is the body of an ordered message. One of its last four fields is set.
type ordered struct {
	Ring     uint64    `json:"ring"` // a transaction does not outlive its ring
	ID       uint32    `json:"id"`
	Round    round     `json:"round"`
	Proposal *proposal `json:"proposal,omitempty"`
	Report   *report   `json:"report,omitempty"`
	Timeout  bool      `json:"timeout,omitempty"`
	Opinion  *opinion  `json:"opinion,omitempty"`
}

type proposal struct {
	api.Request
	Time time.Time `json:"time"`
}

type report struct {
	// Abort ends the transaction with this outcome.
	Abort  api.Outcome `json:"abort,omitempty"`
	Errors []string    `json:"errors,omitempty"`

	Check    check    `json:"check,omitzero"`
	Decision decision `json:"decision,omitzero"`
	// Padding makes the report of a trial need datagrams of full size.
	Padding []byte `json:"padding,omitempty"`
}

// check is the result of a member's validation.
type check struct {
	Plan          api.Plan         `json:"plan"`
	Revision      storage.Revision `json:"revision"`
	Newest        storage.Revision `json:"newest"`
	Promised      uint64           `json:"promised"`
	ConfigVersion uint64           `json:"config_version"`
	Uncommitted   bool             `json:"uncommitted,omitempty"` // see direct
	// Running and OnDisk are digests of files.
	Running string `json:"running"`
	OnDisk  string `json:"on_disk"`
	// Key is the fingerprint of the key that the new file has on this member, before any rotation.
	Key       string `json:"key"`
	PublicKey []byte `json:"public_key,omitempty"`
	// Services are the new services that the member has tested. Release 0.4.0 tests none.
	Services []string `json:"services,omitempty"`
}

// decision is the coordinator's report of roundDecide.
type decision struct {
	Number        uint64                  `json:"number"`
	ConfigVersion uint64                  `json:"config_version"`
	Key           string                  `json:"key"` // fingerprint
	Sealed        map[totem.NodeID][]byte `json:"sealed,omitempty"`
}

// direct is the body of a message outside the ring. It always announces the sender's revision.
type direct struct {
	Revision storage.Revision `json:"revision"`
	Ring     uint64           `json:"ring"`
	UUID     string           `json:"uuid,omitempty"`
	// Uncommitted says that no transaction has given the sender this revision, so it does not pass it on.
	Uncommitted bool `json:"uncommitted,omitempty"`
	// Changing says that the sender's files are being replaced, so its revision may not last.
	Changing bool `json:"changing,omitempty"`
	// Members is the sender's ring, if that is quorate without the receiver.
	Members []totem.NodeID `json:"members,omitempty"`
	// Query asks for an announcement, and Fetch for the file from this offset.
	Query bool   `json:"query,omitempty"`
	Fetch *int   `json:"fetch,omitempty"`
	Chunk *chunk `json:"chunk,omitempty"`
}

// chunk is a part of the sender's file.
type chunk struct {
	Offset int       `json:"offset"`
	Size   int       `json:"size"` // of the file
	Digest string    `json:"digest"`
	Key    string    `json:"key"`   // fingerprint
	Entry  api.Entry `json:"entry"` // with the part as its text
}

func encode(v any) []byte {
	data, _ := json.Marshal(v) // these types always encode
	return data
}

// queueRetry is how soon a message is offered again to a full send queue.
const queueRetry = 5 * time.Millisecond

func (s *Sync) multicast(m *ordered) {
	m.Ring = cmp.Or(m.Ring, s.env.Ring().Seq)
	if s.outbox = append(s.outbox, encode(m)); len(s.outbox) == 1 {
		s.flush()
	}
}

func (s *Sync) flush() {
	for len(s.outbox) > 0 {
		if !s.env.Multicast(s.outbox[0]) {
			s.env.Turns.After(queueRetry, s.flush)
			return
		}
		s.outbox = s.outbox[1:]
	}
	s.outbox = nil
}
