package snapshot

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

type tree struct {
	Number   uint64           `json:"n"`
	Children map[string]*tree `json:"children,omitempty"`
	Pair     [2]int8          `json:"pair,omitzero"`
	Blobs    [][]byte         `json:"blobs,omitempty"`
	When     time.Time        `json:"when,omitzero"`
	Cache    any              `json:"-"`
}

func TestRoundTrip(t *testing.T) {
	want := tree{Number: 1<<64 - 1, Children: map[string]*tree{"a": {}, "b": nil}, Blobs: [][]byte{{255}}, When: time.Unix(5, 0).UTC()}
	data, err := Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	got := tree{Children: map[string]*tree{"stale": nil}}
	if err := Unmarshal(data, &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%s: %+v, %v", data, got, err)
	}
}

func TestRefusals(t *testing.T) {
	for data, want := range map[string]string{
		`{}`:                          `lacks the field "n"`,
		`{"N":1}`:                     `unknown field "N"`,
		`{"n":1,"children":{"a":{}}}`: `snapshot.children[] lacks the field "n"`,
		`{"n":1,"pair":[1,2,3]}`:      "3 elements",
		`{"n":null}`:                  "snapshot.n is null",
		`null`:                        "snapshot is null",
		`{"n":"1"}`:                   "cannot unmarshal string",
		`{"n":1}{}`:                   "after top-level value",
		`{"n":1`:                      "unexpected end",
	} {
		v := tree{Number: 7}
		if err := Unmarshal([]byte(data), &v); err == nil || !strings.Contains(err.Error(), want) || v.Number != 7 {
			t.Errorf("%s: %+v, %v; want %q", data, v, err, want)
		}
	}
}

func TestImplicitFormatsAreRefused(t *testing.T) {
	for _, v := range []any{nil, struct{ Untagged int }{}, []struct{ private int }{{1}}, map[string]any{}} {
		if data, err := Marshal(v); err == nil {
			t.Errorf("%T is encoded as %s", v, data)
		}
	}
}

func TestSchema(t *testing.T) {
	const want = `snapshot object
snapshot.blobs list optional
snapshot.blobs[] bytes
snapshot.children map by string optional
snapshot.children[] like snapshot
snapshot.n uint64
snapshot.pair list of 2 optional
snapshot.pair[] int8
snapshot.when custom optional
`
	if got, err := Schema(tree{}); err != nil || got != want {
		t.Errorf("%v\n%s", err, got)
	}
}
