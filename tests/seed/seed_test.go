package seed

import (
	"fmt"
	"testing"
)

func TestEach(t *testing.T) {
	for _, c := range []struct{ seed, first, seeds, want string }{
		{"", "", "", "[1 2 3]"},
		{"", "7", "2", "[7 8]"},
		{"0", "7", "2", "[0]"},
	} {
		t.Setenv("SEED", c.seed)
		t.Setenv("FIRST", c.first)
		t.Setenv("SEEDS", c.seeds)
		var got []uint64
		Each(t, 1, 3, func(_ *testing.T, seed uint64) { got = append(got, seed) })
		if fmt.Sprint(got) != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
