package nss

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

// FuzzParse reads a text as each output of getent, and as nsswitch.conf.
func FuzzParse(f *testing.F) {
	f.Add("192.0.2.1       STREAM node1\n192.0.2.1       DGRAM\n::ffff:192.0.2.2 RAW\nfe80::1%2 STREAM\n")
	f.Add("2001:db8::1     node1.example node1\n")
	f.Add("hacluster:x:189:189:cluster user:/:/sbin/nologin\n")
	f.Add("passwd: sss\nhosts: files mdns4 [NOTFOUND=return] dns # comment\n")
	f.Fuzz(func(t *testing.T, text string) {
		all := parseAddrs(text, "ip")
		var printed strings.Builder
		for i, a := range all {
			if !a.IsValid() || a.Is4In6() || a.Zone() != "" || slices.Index(all, a) != i {
				t.Errorf("%v in %v", a, all)
			}
			fmt.Fprintf(&printed, "%-15s STREAM\n", a)
		}
		if again := parseAddrs(printed.String(), "ip"); !slices.Equal(again, all) {
			t.Errorf("%v is read back as %v", all, again)
		}
		for network, other := range map[string]func(netip.Addr) bool{"ip4": netip.Addr.Is6, "ip6": netip.Addr.Is4} {
			if got := parseAddrs(text, network); !slices.Equal(got, slices.DeleteFunc(slices.Clone(all), other)) {
				t.Errorf("%s selects %v of %v", network, got, all)
			}
		}

		names := parseNames(text)
		if again := parseNames("192.0.2.1 " + strings.Join(names, " ") + "\n" + text); !slices.Equal(again, names) {
			t.Errorf("%q is read back as %q", names, again)
		}

		if id, ok := parseID(text); ok && !strings.Contains(text, ":"+id+":") {
			t.Errorf("%q is not a field", id)
		}
		if id, _ := parseID("user:x:189:" + text); id != "189" {
			t.Errorf("later fields change the ID to %q", id)
		}

		from := parseSwitch(text, "hosts")
		if commented := parseSwitch(strings.ReplaceAll(text, "\n", "# files dns sss\n"), "hosts"); commented != from {
			t.Errorf("comments change %+v to %+v", from, commented)
		}
	})
}
