package lint

import (
	"fmt"
	"strings"
	"testing"
)

func TestNozzleAddresses(t *testing.T) {
	for _, c := range []struct{ id, addr, want string }{
		{"2", "10.0.0.0", "[]"},
		{"257", "10.0.0.0", "nodes 1 and 257 both get the nozzle address 10.0.0.1"},
		{"255", "10.0.0.0", "no host address of 10.0.0.0/24"},
		{"2", "192.0.2.0", "contains 192.0.2.1 of link 0"},
	} {
		text := strings.Replace(nodes, "nodeid: 2", "nodeid: "+c.id, 1) + "nozzle {\nname: n\nipprefix: 24\nipaddr: " + c.addr + "\n}\n"
		if got := fmt.Sprint(check(text)); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
