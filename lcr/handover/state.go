package handover

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
)

// Format is the number of the format. Another one cannot be read.
const Format = 1

// ErrFormat says that bytes are not a state in this format.
var ErrFormat = errors.New("unreadable live-upgrade state")

// ErrLater is in errors of components that cannot be handed over at this moment, but soon.
var ErrLater = errors.New("temporarily unavailable")

// State is the state of a daemon on its way. It is either being saved or being restored.
type State struct {
	saving bool
	strict bool // see Open
	prefix string
	err    error

	data  []byte            // being saved
	parts map[string][]byte // being restored
	read  map[string]bool   // the parts that have been restored
	files []int
}

// Save returns an empty state, to be filled.
func Save() *State { return &State{saving: true, data: []byte{Format}} }

// Restore returns a state that was saved. The descriptors are those of [State.Files], which have other numbers by now.
//
// Deprecated: Use [Open]. Restore ignores missing and unknown fields, which loses state without an error.
func Restore(data []byte, files []int) (*State, error) {
	s := &State{parts: make(map[string][]byte), read: make(map[string]bool), files: files}
	if len(data) == 0 {
		return nil, ErrFormat
	}
	if data[0] != Format {
		return nil, fmt.Errorf("%w: its format version is %d, and only %d is supported", ErrFormat, data[0], Format)
	}
	for data = data[1:]; len(data) > 0; {
		name, rest, ok := cut(data)
		if !ok {
			return nil, ErrFormat
		}
		var value []byte
		if value, data, ok = cut(rest); !ok {
			return nil, ErrFormat
		}
		s.parts[string(name)] = value
	}
	return s, nil
}

// cut takes a length and so many bytes from the front.
func cut(b []byte) (part, rest []byte, ok bool) {
	if len(b) < 4 {
		return nil, nil, false
	}
	n := binary.LittleEndian.Uint32(b)
	if b = b[4:]; uint64(n) > uint64(len(b)) {
		return nil, nil, false
	}
	return b[:n:n], b[n:], true
}

// Saving tells the direction.
func (s *State) Saving() bool { return s.saving }

// Bytes is all that was saved.
func (s *State) Bytes() []byte { return s.data }

// Files are the descriptors that go along.
func (s *State) Files() []int { return s.files }

// Err is the first error.
func (s *State) Err() error { return s.err }

// Fail notes an error, unless there is one.
func (s *State) Fail(err error) {
	if s.err == nil {
		s.err = err
	}
}

// Later is Fail for a reason that will pass.
func (s *State) Later(why string) { s.Fail(fmt.Errorf("%s: %w", why, ErrLater)) }

// In calls fn for a part of the state, whose names need to differ among themselves only.
func (s *State) In(part string, fn func(*State)) {
	before := s.prefix
	s.prefix += part + "/"
	fn(s)
	s.prefix = before
}

// Value saves what p points to, or restores it in place. It reports whether there was something to restore.
func (s *State) Value(name string, p any) (ok bool) {
	if s.err != nil {
		return false
	}
	name = s.prefix + name
	v := reflect.ValueOf(p).Elem()
	if s.saving {
		s.data = append(binary.LittleEndian.AppendUint32(s.data, uint32(len(name))), name...)
		at := len(s.data)
		s.data = append(s.data, 0, 0, 0, 0)
		w := writer{out: s.data}
		w.value(v, 0)
		s.data = w.out
		binary.LittleEndian.PutUint32(s.data[at:], uint32(len(s.data)-at-4))
		if w.err != nil {
			s.Fail(fmt.Errorf("saving %s: %w", name, w.err))
		}
		return true
	}
	part, ok := s.parts[name]
	if !ok {
		if s.strict {
			s.Fail(fmt.Errorf("%w: missing part %q", ErrSchema, name))
		}
		return false
	}
	s.read[name] = true
	r := reader{in: part, strict: s.strict}
	r.value(v)
	if r.err == nil && len(r.in) > 0 {
		r.err = ErrFormat
	}
	if r.err != nil {
		s.Fail(fmt.Errorf("restoring %s: %w", name, r.err))
	}
	return true
}

// File saves a descriptor, or replaces it by the one that has come for it. Minus one is none.
func (s *State) File(name string, fd *int) {
	at := -1
	if s.saving && *fd >= 0 {
		at = len(s.files)
		s.files = append(s.files, *fd)
	}
	s.Value(name, &at)
	if s.saving {
		return
	}
	*fd = -1
	if at >= len(s.files) {
		s.Fail(fmt.Errorf("restoring %s%s: its file descriptor was not received", s.prefix, name))
	} else if at >= 0 {
		*fd = s.files[at]
	}
}
