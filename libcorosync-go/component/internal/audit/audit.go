package audit

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

const (
	// Interval is the least time between regular rounds.
	Interval = 30 * time.Second
	// costFactor keeps the digests of a large state below 0.2 % of the time.
	costFactor = 500
	// maxInterval applies above all to a cost that a pause has inflated.
	maxInterval = time.Hour
	// confirmFactor is how much sooner a round follows that confirms a mismatch.
	confirmFactor = 10
)

// The first byte of a message. Package replica ignores both, in all releases.
const (
	kindRequest = 0x80 + iota
	kindDigest
)

type request struct {
	Round    uint64
	Thorough bool
}

// Digest describes one member's state. Its fields are sent in this order, little-endian.
type Digest struct {
	Position replica.Stamp
	Version  uint32 // checksum of the service's version
	Checksum uint32
	Bytes    uint64
	Cost     time.Duration
	Thorough bool
	Abstains bool
}

// Message returns the message that reports d.
func (d *Digest) Message() []byte { return encode(kindDigest, d) }

func encode(kind byte, body any) []byte {
	msg, _ := binary.Append([]byte{kind}, binary.LittleEndian, body) // the bodies have a fixed size
	return msg
}

func decode(msg []byte, kind byte, body any) bool {
	rest, ok := bytes.CutPrefix(msg, []byte{kind})
	_, err := binary.Decode(rest, binary.LittleEndian, body)
	return ok && err == nil
}

// IsMessage reports whether a message of the group is for [Audit.Deliver].
func IsMessage(msg []byte) bool {
	return len(msg) > 0 && (msg[0] == kindRequest || msg[0] == kindDigest)
}

type verdict uint8

const (
	equal verdict = iota
	suspect
	different
)

// Audit is one member's view of the comparison.
type Audit struct {
	self     replica.Member
	round    uint64
	begun    time.Duration             // the last round
	digests  map[replica.Member]Digest // the latest of each member
	verdicts map[replica.Member]verdict
	regroup  bool // the members have changed since the last round
	compared uint64
}

// New returns the audit of a member that starts now.
func New(self replica.Member, now time.Duration) *Audit {
	return &Audit{self: self, begun: now, digests: make(map[replica.Member]Digest), verdicts: make(map[replica.Member]verdict)}
}

// View takes a change of the group.
func (a *Audit) View(left []replica.Member) {
	a.regroup = true
	for _, m := range left {
		delete(a.digests, m)
		delete(a.verdicts, m)
	}
}

// Request returns the message that starts a round, or nil if none is due. An unchanged service needs none.
func (a *Audit) Request(now time.Duration, position replica.Stamp) []byte {
	interval, verdicts := Interval, slices.Collect(maps.Values(a.verdicts))
	for _, d := range a.digests {
		interval = max(interval, min(costFactor*d.Cost, maxInterval))
	}
	if own, known := a.digests[a.self]; slices.Contains(verdicts, suspect) {
		interval /= confirmFactor
	} else if known && own.Position == position && !a.regroup {
		return nil
	}
	if now-a.begun < interval {
		return nil
	}
	a.begun = now
	return encode(kindRequest, request{a.round + 1, slices.Contains(verdicts, suspect) || slices.Contains(verdicts, different)})
}

// Deliver takes a message, and reports whether the host should take a digest at this point of the history.
func (a *Audit) Deliver(now time.Duration, from replica.Member, msg []byte) (take, thorough bool) {
	var r request
	var d Digest
	switch {
	case decode(msg, kindRequest, &r) && r.Round > a.round: // several members may have requested the same round
		a.round, a.begun, a.regroup = r.Round, now, false
		return true, r.Thorough
	case !decode(msg, kindDigest, &d):
	case from == a.self:
		a.digests[from] = d
		for m := range a.digests {
			a.compare(m)
		}
	default:
		a.digests[from] = d
		a.compare(from)
	}
	return false, false
}

func (a *Audit) compare(with replica.Member) {
	own, known := a.digests[a.self]
	theirs := a.digests[with]
	if !known || with == a.self || own.Position != theirs.Position {
		return
	}
	if own.Abstains || theirs.Abstains || own.Version != theirs.Version {
		delete(a.verdicts, with)
		return
	}
	switch a.compared++; {
	case own.Checksum == theirs.Checksum && own.Bytes == theirs.Bytes:
		a.verdicts[with] = equal
	case own.Thorough && theirs.Thorough:
		a.verdicts[with] = different
	default:
		a.verdicts[with] = max(a.verdicts[with], suspect)
	}
}

// Differing returns the nodes whose replica is known to differ from this one, in ascending order.
func (a *Audit) Differing() (nodes []uint32) {
	for m, v := range a.verdicts {
		if v == different {
			nodes = append(nodes, m.Node)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// Comparisons counts the digests of other members that have been compared.
func (a *Audit) Comparisons() uint64 { return a.compared }

// Size returns the bytes of this member's last snapshot.
func (a *Audit) Size() (size uint64, known bool) {
	own, known := a.digests[a.self]
	return own.Bytes, known && (own.Bytes > 0 || !own.Abstains)
}
