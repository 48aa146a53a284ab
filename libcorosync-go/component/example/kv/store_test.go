package main

import (
	"bytes"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/snapshot"
)

func read(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestSchema(t *testing.T) {
	if got, err := snapshot.Schema(saved{}); err != nil || got != string(read(t, "testdata/schema.txt")) {
		t.Errorf("the snapshot format has changed (%v); see docs/snapshot-format.md:\n%s", err, got)
	}
}

// The released version wrote testdata/v1.json after these changes.
func TestReleasedSnapshot(t *testing.T) {
	released := read(t, "testdata/v1.json")
	live := &store{values: map[string]string{}, watchers: map[string]component.Client{}}
	for _, change := range []string{`["set","colour","blue"]`, `["watch"]`} {
		live.Change(component.Client{Node: 2, Number: 1<<64 - 1}, []byte(change))
	}
	loaded := &store{}
	if err := loaded.Load(released); err != nil {
		t.Fatal(err)
	}
	for _, s := range []*store{live, loaded} {
		if got, err := s.Save(); err != nil || !bytes.Equal(got, released) {
			t.Errorf("saved %s (%v), want %s", got, err, released)
		}
	}
}

func TestInvalidSnapshots(t *testing.T) {
	for _, data := range []string{
		`{"Entries":{},"Watchers":{}}`,
		`{"Values":null,"Watchers":{}}`,
		`{"Values":{},"Watchers":{"{1 2}":{"Node":2,"Number":1}}}`,
	} {
		if new(store).Load([]byte(data)) == nil {
			t.Errorf("%s is accepted", data)
		}
	}
}

func TestInvalidUTF8(t *testing.T) {
	live, loaded := &store{values: map[string]string{"\xfe": "a", "\xff": "\x80"}, watchers: map[string]component.Client{}}, &store{}
	data, err := live.Save()
	if err == nil {
		err = loaded.Load(data)
	}
	if err != nil || !maps.Equal(loaded.values, live.values) {
		t.Errorf("loaded %q: %v", loaded.values, err)
	}
	if err := run(t.Context(), []string{"set", "\xff", "a"}); err == nil || !strings.Contains(err.Error(), "UTF-8") {
		t.Errorf("the client: %v", err)
	}
}
