package snapshot

import (
	"bytes"
	"reflect"
	"testing"
)

// FuzzUnmarshal checks that a refused snapshot changes nothing, and that an accepted one can be passed on to the next member.
func FuzzUnmarshal(f *testing.F) {
	type node struct {
		Number   uint64          `json:"n"`
		Children map[int8]*node  `json:"children,omitempty"`
		Pair     [2]int8         `json:"pair,omitzero"`
		Blobs    [][]byte        `json:"blobs,omitempty"`
		Flags    map[string]bool `json:"flags"`
	}
	f.Add([]byte(`{"n":1,"children":{"1":{"n":2,"flags":null},"-2":null},"pair":[1,-1],"blobs":["/w==",[1]],"flags":{"a":true}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		v := node{Number: 7}
		if Unmarshal(data, &v) != nil {
			if !reflect.DeepEqual(v, node{Number: 7}) {
				t.Errorf("a refused snapshot leaves %+v", v)
			}
			return
		}
		var next node
		saved, err := Marshal(v)
		if err == nil {
			err = Unmarshal(saved, &next)
		}
		if again, _ := Marshal(next); err != nil || !bytes.Equal(again, saved) {
			t.Errorf("%s is passed on as %s: %v", saved, again, err)
		}
	})
}
