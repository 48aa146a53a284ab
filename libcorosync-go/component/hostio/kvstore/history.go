package kvstore

import (
	"encoding/binary"
	"hash/crc32"
)

// publish gives a new record its revision, and adds it to the history.
func (s *Store) publish(rec *record) {
	rec.Digest = nextDigest(s.digestAt(s.revision), &rec.Entry)
	s.revision++
	rec.Revision = s.revision
	s.remember(rec.Revision, rec)
	s.watches.changed(rec)
	s.shrinkHistory(MaxHistory)
}

func (s *Store) remember(revision uint64, rec *record) {
	s.history.Set(revision, rec)
	s.historyBytes += rec.cost()
	s.sizes.addChange(rec, 1)
}

// shrinkHistory always keeps the last change, whose digest the next one continues.
func (s *Store) shrinkHistory(limit int) {
	for s.historyBytes > limit && s.history.Len() > 1 {
		_, dropped, _ := s.history.PopFront()
		s.historyBytes -= dropped.cost()
		s.sizes.addChange(dropped, -1)
		s.watches.dropped(dropped)
	}
}

func nextDigest(previous uint64, e *Entry) uint64 {
	length := int64(len(e.Value))
	if e.Deleted {
		length = -1
	}
	table := crc32.MakeTable(crc32.Castagnoli)
	return uint64(crc32.Update(crc32.Update(uint32(previous), table, binary.AppendVarint([]byte(e.Key), length)), table, e.Value))
}

// digestAt returns 0 for a revision that the history lacks.
func (s *Store) digestAt(revision uint64) uint64 {
	if rec, ok := s.history.Lookup(revision); ok {
		return rec.Digest
	}
	return 0
}

// oldest returns the revision after which the history has all changes.
func (s *Store) oldest() uint64 { return s.revision - uint64(s.history.Len()) }

// horizon is oldest for some keys. While they are watched, changes to other keys cannot cause a gap.
func (s *Store) horizon(sel Selector) uint64 {
	if w := s.watches.bySelector[sel]; w != nil {
		return w.horizon
	}
	return s.oldest()
}

func (s *Store) readHistory(r *Request, out *Response) {
	current, exists := s.keys.Lookup(r.Key)
	switch digest := s.digestAt(r.Revision); {
	case digest != 0 && r.Digest != 0 && digest != r.Digest:
		out.Status = Gap
	case exists && !r.Prefix && current.Revision == r.Revision: // unchanged, however long ago that was
	case r.Revision < s.horizon(r.Selector) || r.Revision > s.revision:
		out.Status = Gap
	default:
		for _, rec := range s.history.Ascend(r.Revision + 1) {
			if r.matches(rec.Key) && !out.add(rec.Entry, r.Flags) {
				break
			}
		}
	}
}
