package main

import (
	"bytes"
	"os"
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
