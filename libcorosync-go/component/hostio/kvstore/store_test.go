package kvstore

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

var all = Selector{Prefix: true}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (s *Store) do(client uint64, r Request) Response {
	if r.Op >= List {
		return must(DecodeResponse(s.Ask(r.Encode())))
	}
	return must(DecodeResponse(s.Change(replica.Client{Node: 1, Number: client}, r.Encode())))
}

func (s *Store) set(key string, value []byte) Response {
	return s.do(1, Request{Op: Put, Selector: Selector{Key: key}, Value: value})
}

// model is the specification, with maps.
type model struct {
	keys     map[string]Entry
	owners   map[string]uint64
	watches  map[uint64]Selector
	log      []Entry
	digest   uint64
	notified map[uint64]int
}

func (m *model) record(e Entry, client uint64) {
	m.digest = nextDigest(m.digest, &e)
	e.Revision, e.Digest = uint64(len(m.log)+1), m.digest
	if m.log, m.keys[e.Key], m.owners[e.Key] = append(m.log, e), e, client; e.Deleted {
		delete(m.keys, e.Key)
	}
	for c, sel := range m.watches {
		if sel.matches(e.Key) {
			m.notified[c] = 1
		}
	}
}

func (m *model) list(keep func(string) bool) (list []Entry) {
	for _, key := range slices.Sorted(maps.Keys(m.keys)) {
		if keep(key) {
			list = append(list, m.keys[key])
		}
	}
	return list
}

func (m *model) delete(match func(string) bool) {
	for _, e := range m.list(match) {
		m.record(Entry{Key: e.Key, Deleted: true}, 0)
	}
}

func (m *model) change(client uint64, r Request) Status {
	switch e, exists := m.keys[r.Key]; {
	case r.Op == Put && (r.Key == "" || r.Prefix):
		return Invalid
	case r.Flags&IfRevision != 0 && e.Revision != r.Revision, r.Flags&IfValue != 0 && (!exists || !bytes.Equal(e.Value, r.Expected)):
		return Conflict
	case r.Op == Put:
		m.record(Entry{Key: r.Key, Value: r.Value, Session: r.Flags&InSession != 0}, client)
	case r.Op == Delete:
		m.delete(r.matches)
	default:
		m.watches[client] = r.Selector
	}
	return OK
}

func TestAgainstModel(t *testing.T) {
	words, clients := rapid.SampledFrom([]string{"a", "ab", "a\x00", "a\xff", "b", ""}), rapid.Uint64Range(1, 3)
	selectors := rapid.Custom(func(t *rapid.T) Selector {
		return Selector{words.Draw(t, "key"), rapid.IntRange(0, 2).Draw(t, "prefix") == 2}
	})
	rapid.Check(t, func(t *rapid.T) {
		notified := map[uint64]int{}
		s := New(func(c replica.Client, _ []byte) { notified[c.Number]++ })
		m := model{keys: map[string]Entry{}, owners: map[string]uint64{}, watches: map[uint64]Selector{}, notified: map[uint64]int{}}
		same := func(what string, got, want any) {
			if fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("%s: got %v, want %v", what, got, want)
			}
		}
		change := func(op Op, flags ...Flags) func(*rapid.T) {
			return func(t *rapid.T) {
				client, r := clients.Draw(t, "client"), Request{Op: op, Flags: rapid.SampledFrom(flags).Draw(t, "flags"), Selector: selectors.Draw(t, "selector")}
				r.Value, r.Expected, r.Revision = []byte(words.Draw(t, "value")), []byte(words.Draw(t, "expected")), m.keys[words.Draw(t, "revision")].Revision
				same("status", s.do(client, r).Status, m.change(client, r))
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"put": change(Put, 0, InSession), "swap": change(Put, IfRevision, IfValue, IfValue|IfRevision|InSession),
			"delete": change(Delete, 0, IfRevision, IfValue), "watch": change(Watch, 0),
			"gone": func(t *rapid.T) {
				client := clients.Draw(t, "client")
				s.Gone(replica.Client{Node: 1, Number: client})
				delete(m.watches, client)
				m.delete(func(key string) bool { return m.keys[key].Session && m.owners[key] == client })
			},
			"transfer": func(*rapid.T) {
				saved, usage := must(s.Save()), s.do(0, Request{Op: Count})
				s = New(s.notify)
				same("load", s.Load(saved), nil)
				same("snapshot", must(s.Save()), saved)
				same("usage", s.do(0, Request{Op: Count}), usage)
			},
			"": func(t *rapid.T) {
				sel, after := selectors.Draw(t, "selector"), rapid.IntRange(0, len(m.log)).Draw(t, "after")
				same("list", s.do(0, Request{Op: List, Selector: sel}).Entries, m.list(sel.matches))
				same("history", s.do(0, Request{Op: History, Selector: sel, Revision: uint64(after)}).Entries,
					slices.DeleteFunc(slices.Clone(m.log[after:]), func(e Entry) bool { return !sel.matches(e.Key) }))
				same("notifications", notified, m.notified)
				clear(notified)
				clear(m.notified)
			},
		})
	})
}

func TestGaps(t *testing.T) {
	s, quiet, busy := New(func(replica.Client, []byte) {}), Selector{"quiet", true}, Selector{Key: "busy"}
	s.do(1, Request{Op: Watch, Selector: quiet})
	s.do(2, Request{Op: Watch, Selector: busy})
	s.set("old", nil)
	for range 40 {
		s.set("busy", make([]byte, MaxValue))
	}
	check := func(sel Selector, after uint64, want Status) {
		t.Helper()
		if got := s.do(0, Request{Op: History, Selector: sel, Revision: after}).Status; got != want {
			t.Errorf("%v after %d: got status %d, want %d", sel, after, got, want)
		}
	}
	for range 2 {
		check(quiet, 0, OK)
		check(Selector{Key: "old"}, 0, Gap)
		check(Selector{Key: "old"}, 1, OK)
		for after, want := range map[uint64]Status{9: Gap, 10: OK, 41: OK, 42: Gap} {
			check(busy, after, want)
			check(all, after, want)
		}
		must(0, s.Load(must(s.Save())))
	}
	s.Restored(1000)
	check(quiet, 41, Gap)
	if got := s.set("new", nil).Revision; got != 1001 {
		t.Errorf("got revision %d after the restore", got)
	}
	check(all, 1000, OK)
}

func TestFullStoreCanShrink(t *testing.T) {
	s := New(nil)
	s.bytes = MaxBytes - 4
	for _, step := range []struct {
		key, value string
		want       Status
	}{{"a", "1234", Full}, {"a", "123", OK}, {"b", "", Full}, {"a", "1234", Full}, {"a", "456", OK}, {"a", "1", OK}, {"b", "1", OK}} {
		if got := s.set(step.key, []byte(step.value)).Status; got != step.want {
			t.Errorf("%+v: got status %d", step, got)
		}
	}
}

func TestSnapshotIsIsolated(t *testing.T) {
	s := New(nil)
	for i := range 5000 {
		s.set(fmt.Sprint(i), []byte("old"))
	}
	want, stream, got := must(s.Save()), must(s.Snapshot()), make(chan []byte)
	s.do(1, Request{Op: Delete, Selector: Selector{"1", true}})
	go func() { got <- must(io.ReadAll(stream)) }()
	for i := range 10000 {
		s.set(fmt.Sprint(i), make([]byte, 4000))
	}
	if !bytes.Equal(<-got, want) {
		t.Error("later changes have reached the snapshot")
	}
}

// Never edit the files. Each line of the transcript has a client, a request and its response.
func TestVersion1(t *testing.T) {
	s, saved := New(func(replica.Client, []byte) {}), must(os.ReadFile("testdata/v1.snapshot"))
	for line := range strings.Lines(string(must(os.ReadFile("testdata/v1.transcript")))) {
		var client uint64
		var request, want []byte
		must(fmt.Sscanf(line, "%d %x %x", &client, &request, &want))
		r, _ := decodeRequest(request)
		if got := s.do(client, r); !bytes.Equal(got.encode(), want) || !bytes.Equal(r.Encode(), request) {
			t.Errorf("%s: got %s", line, hex.EncodeToString(got.encode()))
		}
	}
	for n := range saved {
		if s.Load(saved[:n]) == nil {
			t.Errorf("the first %d bytes were accepted", n)
		}
	}
	if s.Load(append(slices.Clone(saved), 0)) == nil || !bytes.Equal(must(s.Save()), saved) {
		t.Error("trailing data were accepted, or the state differs")
	}
	if err := s.Load(saved); err != nil || !bytes.Equal(must(s.Save()), saved) {
		t.Errorf("the snapshot does not load whole: %v", err)
	}
}

// Whatever is accepted, the state can be transferred afterwards.
func FuzzStore(f *testing.F) {
	for _, op := range []Op{Put, Delete, Watch, List, History} {
		f.Add(must(os.ReadFile("testdata/v1.snapshot")), (&Request{Op: op, Selector: Selector{Key: "a"}}).Encode())
	}
	f.Fuzz(func(t *testing.T, saved, request []byte) {
		s := New(func(replica.Client, []byte) {})
		_ = s.Load(saved)
		_, changeErr := DecodeResponse(s.Change(replica.Client{}, request))
		_, askErr := DecodeResponse(s.Ask(request))
		s.Gone(replica.Client{Node: 1, Number: 2})
		if err := errors.Join(changeErr, askErr, s.Load(must(s.Save()))); err != nil {
			t.Fatal(err)
		}
	})
}
