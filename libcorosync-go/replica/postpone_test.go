package replica

import "testing"

// TestPostponedRing: only a ring in which no primary can have formed is left out of the succession of rings.
func TestPostponedRing(t *testing.T) {
	const first, second, third = 4, 8, 12
	postpone, thaw, deny := (*Machine).Postpone, (*Machine).Thaw, (*Machine).Deny
	for name, c := range map[string]struct {
		inSecond []func(*Machine)
		previous uint64
	}{
		"still waiting":        {[]func(*Machine){postpone}, first},
		"fenced":               {[]func(*Machine){postpone, thaw}, second},
		"served before a wait": {[]func(*Machine){thaw, postpone}, second},
		"quorum lost":          {[]func(*Machine){postpone, deny}, second},
		"no word of quorum":    {nil, second},
	} {
		_, m := pair(t)
		m.Formed(first)
		m.Thaw()
		m.Formed(second)
		for _, input := range c.inSecond {
			input(m)
		}
		if m.Formed(third); m.previous != c.previous {
			t.Errorf("%s: the previous ring is %d, want %d", name, m.previous, c.previous)
		}
	}
}
