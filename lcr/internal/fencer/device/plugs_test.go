package device

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestSharedPlugs(t *testing.T) {
	for _, c := range []struct {
		a, b   string
		shared bool
	}{
		{"ip: pdu;plug: 1", "ip: pdu;plug: 2", false},
		{"ip: pdu;plug: 1", "ip: other;plug: 1", false},
		{"ip: pdu;plug: 1;password: x", `port: "1";ipaddr: PDU;passwd: y;power-wait: 5`, true},
		{"ip: pdu;plug: 1,2", "ip: pdu;plug: 3, 02", true},
		{"ip: pdu;plug: 1;switch: 1", "ip: pdu;plug: 1;switch: 2", false},
		{"ip: bmc;lanplus: 1", "ip: bmc", true},
		{"ip: bmc;ipport: 6231", "ip: bmc;ipport: 6232", false},
		{"plug: vm", "plug: vm", true},
		{"key_file: k", "key_file: k", false},
	} {
		const section = "device {;node: %s;agent: x;options {;%s;};};"
		config, err := parse(strings.ReplaceAll(fmt.Sprintf(section+section+section, "a", c.a, "1", c.a, "b", c.b), ";", "\n"))
		got := config.Mismatches([]ipcmsg.NamedNode{{ID: 1, Name: "a"}, target})
		if err != nil || len(got) > 1 || strings.Contains(fmt.Sprint(got), "of b have the same address and plug") != c.shared || !c.shared && got != nil {
			t.Errorf("%+v: %q (%v)", c, got, err)
		}
	}
}
