package problem

import (
	"slices"
	"testing"
)

func TestWaitingFor(t *testing.T) {
	for text, want := range map[string][]uint32{
		"waiting for node 3, which may have a later state":              {3},
		"waiting for nodes 2, 4000000000, which may have a later state": {2, 4000000000},
		"waiting for node 3":           {3},
		"waiting for node 3, 5 s ago":  {3},
		"waiting for node 99999999999": {},
		"waiting for disk 3":           {},
		"":                             {},
	} {
		if got := WaitingFor(text); got == nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, want %v", text, got, want)
		}
	}
}
