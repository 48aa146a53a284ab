package braceconf

import (
	"strings"
	"testing"
)

func TestExcerpt(t *testing.T) {
	for value, want := range map[string]string{
		"": "", "3s;": "3s;", "fe80::1%eth0": "fe80::1%eth0", "#x": Redacted, strings.Repeat("ab=", 43): Redacted,
		"on # x": "on [redacted]", "on#x": "on [redacted]", "/bin/a -p x": "/bin/a [redacted]", "2\rkey:x": "2 [redacted]",
	} {
		if got := Excerpt(value); got != want {
			t.Errorf("%q: %q, want %q", value, got, want)
		}
	}
}
