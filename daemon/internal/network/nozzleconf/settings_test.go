package nozzleconf

import (
	"fmt"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	for _, c := range []struct{ name, addr, prefix, mac, want string }{
		{"n", "192.168.9.77", "24", "", "192.168.9.44/24 54540100012c"},
		{"n", "10.1.255.255", "16", "02:AA:12:24:xx:xx", "10.1.1.44/16 02aa1224012c"},
		{"n", "fd00:1::5:6", "64", "", "fd00:1::12c/64"},
		{"../n", "10.0.0.0", "8", "", `nozzle.name is "../n"`},
		{"sixteen-bytes-xx", "10.0.0.0", "8", "", "at most 15 bytes"},
		{"n", "", "8", "", "nozzle.ipaddr is missing"},
		{"n", "10.0.0.0/8", "8", "", "nozzle.ipaddr is"},
		{"n", "fd00:0:0:0:0:0:0:0", "8", "", `ends in "::"`},
		{"n", "10.0.0.0", "7", "", "from 8 to 30"},
		{"n", "fd00::", "65", "", "from 8 to 64"},
		{"n", "10.0.0.0", "8", "54:54", "nozzle.macaddr is"},
		{"n", "10.0.0.0", "8", "01:00:00:00:00:00", "unicast MAC"},
	} {
		keys := map[string]string{"nozzle.name": c.name, "nozzle.ipaddr": c.addr, "nozzle.ipprefix": c.prefix, "nozzle.macaddr": c.mac}
		s, err := Read(func(key string) string { return keys[key] }, 300)
		if got := fmt.Sprintf("%v %x %v", s.Prefix(), s.MAC, err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
