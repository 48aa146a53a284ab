package handover

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

var (
	// ErrSchema reports a required field or part that only one of the two processes has.
	ErrSchema = errors.New("incompatible state format")
	// ErrInvariant reports a state that was decoded but is not safe to run.
	ErrInvariant = errors.New("inconsistent state")
)

// Open returns a saved state for restoring. files are the received descriptors of [State.Files]. A missing or unknown field or part
// is an error unless it is optional.
func Open(data []byte, files []int) (*State, error) {
	s, err := Restore(data, files)
	if err != nil {
		return nil, err
	}
	s.strict = true
	return s, nil
}

// Optional is [State.Value] for a part that the other process need not have. If the part is missing, Optional leaves *p unchanged and
// returns false.
func (s *State) Optional(name string, p any) bool {
	name += optionalMark
	if _, ok := s.parts[s.prefix+name]; !ok && !s.saving {
		return false
	}
	return s.Value(name, p)
}

// Restored reports whether the state is being restored and has had no error so far.
func (s *State) Restored() bool { return !s.saving && s.err == nil }

// Require refuses a restored state in which an invariant does not hold. The message describes the violation.
func (s *State) Require(holds bool, format string, args ...any) {
	if !holds && s.Restored() {
		s.Fail(fmt.Errorf("restoring %s: %w: %s", strings.TrimSuffix(s.prefix, "/"), ErrInvariant, fmt.Sprintf(format, args...)))
	}
}

// Finish returns the first error. It is called after all components have been restored, so a required part that none of them has
// read is an error too.
func (s *State) Finish() error {
	var unread []string
	for name := range s.parts {
		if !s.read[name] && !strings.HasSuffix(name, optionalMark) {
			unread = append(unread, name)
		}
	}
	switch len(unread) {
	case 0:
	case 1:
		s.Fail(fmt.Errorf("%w: unknown part %q", ErrSchema, unread[0]))
	default:
		s.Fail(fmt.Errorf("%w: unknown part %q and %d more", ErrSchema, slices.Min(unread), len(unread)-1))
	}
	return s.err
}

// OptionalFile is [State.File] for a descriptor that the other process need not have. If it is missing, *fd becomes -1.
func (s *State) OptionalFile(name string, fd *int) {
	name += optionalMark
	if _, ok := s.parts[s.prefix+name]; !ok && !s.saving {
		*fd = -1
		return
	}
	s.File(name, fd)
}
