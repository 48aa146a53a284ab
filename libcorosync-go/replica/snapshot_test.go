package replica

import (
	"errors"
	"strings"
	"testing"
)

type textState struct {
	State
	version uint64
	text    string
}

func (s *textState) Save() ([]byte, error)   { return []byte(s.text), nil }
func (s *textState) SnapshotVersion() uint64 { return s.version }

func (s *textState) Load(saved []byte) error {
	s.text = string(saved)
	return nil
}

func (s *textState) Migrate(version uint64, saved []byte) ([]byte, error) {
	if version != s.version-1 {
		return nil, errors.New("too old")
	}
	return append([]byte("migrated "), saved...), nil
}

func TestSnapshotVersions(t *testing.T) {
	for _, c := range []struct {
		from, to      uint64
		text, failure string
	}{
		{1, 1, "state", ""}, {2, 2, "state", ""}, {1, 2, "migrated state", ""},
		{2, 1, "", "has version 2"}, {1, 3, "", "too old"},
	} {
		saved, err := New(Member{}, &textState{version: c.from, text: "state"}, nil).snapshot()
		if err != nil {
			t.Fatal(err)
		}
		state := &textState{version: c.to}
		err = New(Member{}, state, nil).restore(saved)
		if state.text != c.text || (err == nil) != (c.failure == "") || err != nil && !strings.Contains(err.Error(), c.failure) {
			t.Errorf("%+v: state %q, error %v", c, state.text, err)
		}
	}
}

func TestMalformedClientTable(t *testing.T) {
	for _, numbers := range [][]uint64{{}, {1, 1, 1}, {2, 1, 1, 1, 1, 2, 1}, {1, 1 << 32, 1, 1}, {versionMark}, {versionMark, 0, 0}} {
		if err := New(Member{}, &textState{}, nil).restore(message(0, numbers...)[1:]); !errors.Is(err, errClientTable) {
			t.Errorf("%v: %v", numbers, err)
		}
	}
}
