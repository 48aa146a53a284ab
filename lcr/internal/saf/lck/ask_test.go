package lck

import (
	"bytes"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

func TestAskSelectsAPrefix(t *testing.T) {
	with := func(names ...string) *State {
		s := New(nil)
		for _, name := range names {
			s.Change(replica.Client{Node: 1, Number: 1}, Request{Op: Open, Name: []byte(name), Create: true}.Append())
		}
		return s
	}
	all := with("ab", "ba", "a")
	for question, want := range map[string]*State{"prefix a": with("a", "ab"), "prefix c": with(), "a": all} {
		if got := all.Ask([]byte(question)); !bytes.Equal(got, want.Ask(nil)) {
			t.Errorf("%q: got %q", question, got)
		}
	}
}
