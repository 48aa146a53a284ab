package kvstore

import (
	"bytes"
	"maps"
	"slices"

	"github.com/tidwall/btree/v2"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// record is the state of a key. What a snapshot reads of it is immutable, so that snapshots and the history can share it.
type record struct {
	Entry
	// The owner, if Session is set. A replica.Client would leave no space for the flag within 80 bytes.
	client uint64
	node   uint32
	// obsolete says that only the history has it.
	obsolete bool
}

func (r *record) owner() replica.Client { return replica.Client{Node: r.node, Number: r.client} }

// Store implements [replica.State] and [replica.Streamer].
type Store struct {
	notify   func(replica.Client, []byte)
	progress func()

	revision uint64 // each change to a key takes the next one
	keys     btree.Map[string, *record]
	bytes    int
	sessions map[replica.Client]map[string]bool // their keys

	history      btree.Map[uint64, *record] // the last revisions, without holes
	historyBytes int
	watches      watches

	sizes sizes
	trims int // by this process
}

// New returns an empty store. It calls notify for each client that watches a key which has changed. The
// notification is empty, or a response with the only change since the previous one.
func New(notify func(replica.Client, []byte)) *Store {
	return &Store{notify: notify, progress: func() {}, sessions: map[replica.Client]map[string]bool{}, watches: newWatches()}
}

// Change applies an encoded request, and returns the encoded response.
func (s *Store) Change(by replica.Client, change []byte) []byte {
	var out Response
	switch r, valid := decodeRequest(change); {
	case !valid || r.Op == Put && (r.Prefix || r.Key == ""):
		out.Status = Invalid
	case !s.meetsConditions(&r):
		out.Status = Conflict
		if current, ok := s.keys.Lookup(r.Key); ok {
			out.add(current.Entry, r.Flags)
		}
	case r.Op == Put:
		out.Status = s.put(by, &r)
	case r.Op == Delete:
		out.Deleted = s.deleteSelected(r.Selector)
	case r.Op == Watch:
		s.watches.add(by, r.Selector, s.horizon(r.Selector))
	case r.Op == trim:
		s.trim()
	default:
		out.Status = Invalid
	}
	s.watches.flush(s.notify)
	return s.respond(&out)
}

// Ask responds to an encoded question.
func (s *Store) Ask(question []byte) []byte {
	var out Response
	switch r, valid := decodeRequest(question); {
	case valid && r.Op == List:
		for key, rec := range s.keys.Ascend(max(r.Key, r.From)) {
			if !r.matches(key) || !out.add(rec.Entry, r.Flags) {
				break
			}
		}
	case valid && r.Op == History:
		s.readHistory(&r, &out)
	case valid && r.Op == Count:
		out.Usage = Usage{uint64(s.keys.Len()), uint64(s.bytes), uint64(len(s.sessions)), uint64(len(s.watches.byClient))}
	default:
		out.Status = Invalid
	}
	return s.respond(&out)
}

// Gone ends the watch of a client, and deletes the keys of its session.
func (s *Store) Gone(c replica.Client) {
	s.watches.remove(c)
	s.deleteKeys(slices.Sorted(maps.Keys(s.sessions[c])))
	s.watches.flush(s.notify)
}

// Restored follows the loading of a backup. Revisions continue above token, so that none is used twice, and each watch
// finds a gap.
func (s *Store) Restored(token uint64) {
	s.history.Clear()
	s.revision, s.historyBytes, s.watches = max(s.revision+1, token), 0, newWatches()
	s.sizes.history, s.sizes.obsolete = 0, 0
}

// Clear empties the store, so that [Store.Restore] does not need the memory for two states.
func (s *Store) Clear() { s.become(New(s.notify)) }

func (s *Store) become(next *Store) {
	next.progress, next.trims = s.progress, s.trims
	*s = *next
}

func (s *Store) respond(out *Response) []byte {
	out.Revision, out.Digest, out.Oldest = s.revision, s.digestAt(s.revision), s.oldest()
	return out.encode()
}

func (s *Store) meetsConditions(r *Request) bool {
	if r.Flags&(IfRevision|IfValue) == 0 {
		return true
	}
	current, exists := s.keys.Lookup(r.Key)
	if !exists {
		return r.Flags&IfValue == 0 && r.Revision == 0
	}
	return (r.Flags&IfRevision == 0 || current.Revision == r.Revision) && (r.Flags&IfValue == 0 || bytes.Equal(current.Value, r.Expected))
}

func (s *Store) put(by replica.Client, r *Request) Status {
	if !s.hasRoom(r) {
		return Full
	}
	rec := &record{Entry: Entry{Key: r.Key, Value: bytes.Clone(r.Value), Session: r.Flags&InSession != 0}}
	if rec.Session {
		rec.node, rec.client = by.Node, by.Number
	}
	s.publish(rec)
	s.insert(rec)
	return OK
}

func (s *Store) hasRoom(r *Request) bool {
	if s.keys.Len() < MaxKeys && s.bytes+len(r.Key)+len(r.Value) <= MaxBytes {
		return true
	}
	old, exists := s.keys.Lookup(r.Key)
	return exists && s.bytes-len(old.Value)+len(r.Value) <= MaxBytes
}

func (s *Store) insert(rec *record) {
	if old, replaced := s.keys.Set(rec.Key, rec); replaced {
		s.release(old)
	}
	s.sizes.keys += rec.size()
	if s.bytes += len(rec.Key) + len(rec.Value); !rec.Session {
		return
	}
	if s.sessions[rec.owner()] == nil {
		s.sessions[rec.owner()] = map[string]bool{}
	}
	s.sessions[rec.owner()][rec.Key] = true
}

// release accounts for a record that has left the tree.
func (s *Store) release(rec *record) {
	if s.sizes.keys -= rec.size(); rec.Revision > s.oldest() {
		rec.obsolete = true
		s.sizes.obsolete += rec.size()
	}
	if s.bytes -= len(rec.Key) + len(rec.Value); !rec.Session {
		return
	}
	if delete(s.sessions[rec.owner()], rec.Key); len(s.sessions[rec.owner()]) == 0 {
		delete(s.sessions, rec.owner())
	}
}

func (s *Store) deleteSelected(sel Selector) (count uint64) {
	var keys []string
	for key := range s.keys.Ascend(sel.Key) {
		if !sel.matches(key) {
			break
		}
		keys = append(keys, key)
	}
	s.deleteKeys(keys)
	return uint64(len(keys))
}

func (s *Store) deleteKeys(existing []string) {
	for _, key := range existing {
		old, _ := s.keys.Delete(key)
		s.release(old)
		s.publish(&record{Entry: Entry{Key: key, Deleted: true}, obsolete: true})
		s.progress()
	}
}
