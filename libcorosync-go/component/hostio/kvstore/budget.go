package kvstore

// trimmedHistory is what [Store.Trim] leaves of the history.
const trimmedHistory = 256 << 10

// sizes are upper bounds of the parts of a snapshot.
type sizes struct {
	keys int
	// history has a reference to each change. obsolete has the changes that are not among the keys.
	history, obsolete int
}

// size bounds the bytes of a record in a snapshot.
func (r *record) size() int {
	const numbers, owner = 27, 13
	if r.Session {
		return len(r.Key) + len(r.Value) + numbers + owner
	}
	return len(r.Key) + len(r.Value) + numbers
}

func (z *sizes) addChange(rec *record, sign int) {
	const numbers = 11
	if z.history += sign * (len(rec.Key) + numbers); rec.obsolete {
		z.obsolete += sign * rec.size()
	}
}

// OnProgress sets a function that is called for each key that a request deletes.
func (s *Store) OnProgress(f func()) { s.progress = f }

// Limits returns [MaxKeys] and [MaxBytes].
func (*Store) Limits() (keys, bytes int) { return MaxKeys, MaxBytes }

// Size returns what counts against them.
func (s *Store) Size() (keys, bytes int) { return s.keys.Len(), s.bytes }

// SnapshotSize returns an upper bound for the bytes of a snapshot.
func (s *Store) SnapshotSize() int {
	return s.sizes.keys + s.sizes.history + s.sizes.obsolete + (1+len(s.watches.byClient))*(MaxKey+entryOverhead)
}

// Stores reports whether a change is a put. The others must also work while there is no space.
func (*Store) Stores(change []byte) bool { return len(change) > 0 && Op(change[0]) == Put }

// Growth returns by how many bytes a put would enlarge the keys and values.
func (s *Store) Growth(change []byte) int {
	r, valid := decodeRequest(change)
	if !valid || !s.meetsConditions(&r) {
		return 0
	}
	if old, exists := s.keys.Lookup(r.Key); exists {
		return max(len(r.Value)-len(old.Value), 0)
	}
	return len(r.Key) + len(r.Value)
}

// Refusal returns the response to a put that is not proposed.
func (s *Store) Refusal(cause string) []byte {
	return s.respond(&Response{Status: Full, Entries: []Entry{{Key: cause}}})
}

// Trim returns a change that drops most of the history, if that shrinks a snapshot by about gain bytes or more. Otherwise it
// returns nil. Release 0.4.0 ignores that change, so no replica may be of that release.
func (s *Store) Trim(gain int) []byte {
	if s.sizes.obsolete <= max(gain, 2*trimmedHistory) {
		return nil
	}
	return (&Request{Op: trim}).Encode()
}

func (s *Store) trim() {
	before := s.history.Len()
	if s.shrinkHistory(trimmedHistory); s.history.Len() < before {
		s.trims++
	}
}

// Trims counts those of the changes that have had an effect in this process.
func (s *Store) Trims() int { return s.trims }
