package server

import "testing"

func TestNiceValue(t *testing.T) {
	for s, want := range map[string]int{"": 0, "max": -1 << 31, "min": 1<<31 - 1, "-5": -5, "19": 19} {
		if n, err := niceValue(s); err != nil || n != want {
			t.Errorf("%q: %d %v", s, n, err)
		}
	}
	for _, s := range []string{"x", "5x", "99999999999"} {
		if _, err := niceValue(s); err == nil || err.Error() != "Priority value "+s+" is invalid" {
			t.Errorf("%q: %v", s, err)
		}
	}
}
