package sim

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/kvstore"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// A change is a tag and a 32-bit argument. An event is a change and the digest of the history up to it.
const (
	tagWrite   = "<write.>"
	tagForeign = "<other.>" // a write in another cluster
	tagLock    = "<lock..>"
	tagUnlock  = "<unlock>"
	tagGone    = "<gone..>"

	tagSize    = len(tagWrite)
	changeSize = tagSize + 4
	eventSize  = changeSize + 8
	lockCount  = 2
)

func encodeChange(tag string, argument uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte(tag), argument)
}

func decodeChange(b []byte) (tag string, argument uint32) {
	return string(b[:tagSize]), binary.BigEndian.Uint32(b[tagSize:])
}

// sequence is a history of events. It is only appended to.
type sequence []byte

func (q sequence) digest() uint64 {
	if len(q) == 0 {
		return 0
	}
	return binary.BigEndian.Uint64(q[len(q)-8:])
}

func (q sequence) extends(o sequence) bool { return bytes.HasPrefix(q, o) }
func (q sequence) foreign() bool           { return bytes.Contains(q, []byte(tagForeign)) }

func (q sequence) String() string {
	return fmt.Sprintf("%d events, digest %04x, writes %v", len(q)/eventSize, uint16(q.digest()), writesIn(q))
}

// recordingState is the replicated state: its whole history, and the owners of the locks.
type recordingState struct {
	p      *process
	events sequence
	writes writeSet // those in events
	owners [lockCount]replica.Client
	store  *kvstore.Store // takes the requests that follow changes
}

// tokenBits is the length of what follows the session number in a fencing token.
const tokenBits = 24

// eventID identifies an event by its session and the hash of its inputs.
type eventID struct{ session, inputs uint64 }

// record adds an event, with all that a component can read from its server. Protocol 2 does not reproduce that.
func (s *recordingState) record(by replica.Client, change []byte) {
	p := s.p
	inputs := []uint64{uint64(by.Node), by.Number}
	if !p.s.plan.Mixed {
		c := p.core.Cluster()
		if inputs = append(inputs, p.machine.Token(), uint64(p.machine.Protocol()), c.Ring); c.Quorum {
			inputs = append(inputs, 1)
		}
		for _, id := range slices.Concat(c.Nodes, []uint32{0}, c.Members) {
			inputs = append(inputs, uint64(id))
		}
	}
	tag, argument := decodeChange(change)
	event := eventID{p.machine.Token() >> tokenBits, hashOf(append(inputs, uint64(argument))...)}
	digest := hashOf(s.events.digest(), event.inputs)
	if first, known := p.s.digests[event]; known && first != digest && !p.s.plan.Mixed {
		p.s.violate("exact", "%v applies the event with token %x to another state than before: %v", p.node, p.machine.Token(), s.events)
	}
	p.s.digests[event] = digest
	s.events = binary.BigEndian.AppendUint64(append(s.events, change...), digest)
	if p.s.opt.LogLevel >= 0 {
		p.log("apply", "%s %d as event %d, inputs %x", tag, argument, len(s.events)/eventSize, inputs)
	}
}

func hashOf(values ...uint64) (h uint64) {
	for _, v := range values {
		h = (h ^ h>>29 ^ v) * 0x9e3779b97f4a7c15
	}
	return h
}

// Change returns the change and the store's response, or nil if it has no effect.
func (s *recordingState) Change(by replica.Client, change []byte) []byte {
	s.record(by, change[:changeSize])
	if request := change[changeSize:]; len(request) > 0 {
		change = slices.Concat(change[:changeSize], s.store.Change(by, request))
	}
	switch tag, argument := decodeChange(change); {
	case tag == tagWrite:
		if s.writes.has(argument) {
			s.p.s.violate("exact", "%v applies write %d twice", s.p.node, argument)
		}
		s.writes = s.writes.with(argument)
	case tag == tagLock && s.owners[argument] == replica.Client{}:
		s.owners[argument] = by
	case tag == tagUnlock:
		s.release(by)
	default:
		return nil
	}
	return change
}

func (s *recordingState) Gone(c replica.Client) {
	s.record(c, encodeChange(tagGone, 0))
	s.release(c)
}

func (s *recordingState) release(c replica.Client) {
	if i := slices.Index(s.owners[:], c); i >= 0 {
		s.owners[i] = replica.Client{}
	}
}

func (s *recordingState) Save() ([]byte, error) {
	owners, err := binary.Append(nil, binary.BigEndian, s.owners)
	saved := slices.Concat(owners, s.events, noise[:s.p.s.plan.Padding])
	if !s.p.s.plan.KV || err != nil {
		return saved, err
	}
	var both pack.Writer
	store, err := s.store.Save()
	both.Bytes(store)
	both.Bytes(saved)
	return both, err
}

func (s *recordingState) Load(saved []byte) error {
	if s.p.s.plan.KV {
		both := pack.Read(saved)
		if err := s.store.Load(both.Bytes()); err != nil {
			return err
		}
		saved = both.Bytes()
	}
	saved, intact := bytes.CutSuffix(saved, noise[:s.p.s.plan.Padding])
	n, err := binary.Decode(saved, binary.BigEndian, &s.owners)
	if err != nil || !intact || (len(saved)-n)%eventSize != 0 {
		return errors.New("the snapshot is damaged")
	}
	s.events, s.writes = bytes.Clone(saved[n:]), writesIn(saved[n:])
	if s.p.log("load", "%v", s.events); s.p.group != nil {
		s.p.loaded = true
		s.p.s.reach(s.p.node.host, "snapshot transferred")
	}
	return nil
}

// writer is a client that appends unique writes.
type writer struct{ p *process }

func (w writer) step() {
	s, tag := w.p.s, tagWrite
	if s.foreign {
		tag = tagForeign
	}
	s.kv.read(w.p)
	for range 1 + s.rnd.IntN(s.Plan.Burst) {
		if w.p.mayPropose(2 * s.Plan.Burst) {
			s.ledger.lastID++
			w.p.propose(append(encodeChange(tag, s.ledger.lastID), s.kv.write(w.p, s.ledger.lastID)...))
		}
	}
}

func (w writer) answer(answer []byte) {
	if answer != nil {
		_, id := decodeChange(answer)
		w.p.s.ledger.acknowledge(w.p, id)
		w.p.s.kv.written(id, answer[changeSize:])
	}
}

func (writer) disconnected() {}
