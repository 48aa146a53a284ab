package kvstore

// publish gives a new record its revision, and adds it to the history.
func (s *Store) publish(rec *record) {
	s.revision++
	rec.Revision = s.revision
	s.history.Load(rec.Revision, rec)
	s.watches.changed(rec)
	for s.historyBytes += rec.cost(); s.historyBytes > MaxHistory; {
		_, dropped, _ := s.history.PopMin()
		s.historyBytes -= dropped.cost()
		s.watches.each(dropped.Key, func(w *watch) { w.horizon = dropped.Revision })
	}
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
	current, exists := s.keys.Get(r.Key)
	switch {
	case exists && !r.Prefix && current.Revision == r.Revision: // unchanged, however long ago that was
	case r.Revision < s.horizon(r.Selector) || r.Revision > s.revision:
		out.Status = Gap
	default:
		s.history.Ascend(r.Revision+1, func(_ uint64, rec *record) bool { return !r.matches(rec.Key) || out.add(rec.Entry, r.Flags) })
	}
}
