package config

import "testing"

func TestParseAddr(t *testing.T) {
	for text, want := range map[string]string{
		"10.0.0.2": "10.0.0.2", "10.0.0.002": "10.0.0.2", "10.0.0.010": "10.0.0.8", "10.1": "10.0.0.1", "0x7f.1": "127.0.0.1",
		"10.1.258": "10.1.1.2", "fe80::1%eth0": "fe80::1%eth0", "0": "0.0.0.0",
		"10.0.0.008": "", "10.0.0.256": "", "1.2.3.4.5": "", "10..1": "", "": "", "node1": "", "10.0.0.+1": "", "10.0.0.1_0": "",
	} {
		if a, ok := ParseAddr(text); ok != (want != "") || ok && a.String() != want {
			t.Errorf("%q: %v %v, want %q", text, a, ok, want)
		}
	}
}
