package device

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// accessOption matches the options of the standard agents that say how to reach an outlet, and not which one.
var accessOption = regexp.MustCompile(`^(username|login|community|secure|identity_file|lanplus|cipher|privlvl|auth|method|delay|retry_on|` +
	`(passw|ssh|ssl|snmp_|inet).*|.*_(timeout|wait|path|prompt))$`)

func canonical(name string) string { return strings.ToLower(strings.ReplaceAll(name, "-", "_")) }

// outlets identifies what the device switches. It returns nothing if the agent must find that from the node's name.
func (d Device) outlets() (outlets []string) {
	var address, plugs string
	var others []string
	for _, o := range d.options {
		switch name, value := canonical(o.name), unquote(o.value); {
		case name == "ip" || name == "ipaddr" || name == "status_file":
			address = strings.ToLower(value)
		case name == "plug" || name == "port":
			plugs = value
		case !accessOption.MatchString(name):
			others = append(others, name+"="+value)
		}
	}
	if address == "" && plugs == "" {
		return nil
	}
	if slices.Sort(others); address == "" {
		address = filepath.Base(d.Agent)
	}
	device := address + "\n" + strings.Join(others, "\n") + "\n"
	for plug := range strings.SplitSeq(plugs, ",") {
		outlets = append(outlets, device+strings.TrimLeft(strings.TrimSpace(plug), "0"))
	}
	return outlets
}

// sharedPlugs reports the devices that would power off another node, and still succeed.
func (c Config) sharedPlugs(index map[string][]ipcmsg.NamedNode) (problems []string) {
	users := map[string]Device{}
	for _, d := range c.Devices {
		owner, err := only(index[d.Node])
		if err != nil {
			continue
		}
		for _, outlet := range d.outlets() {
			if first, used := users[outlet]; !used {
				users[outlet] = d
			} else if other := index[first.Node][0]; other != owner {
				problems = append(problems, fmt.Sprintf("%s: %v of %s and %v of %s have the same address and plug",
					ConfigFile, first, other.Label(), d, owner.Label()))
				break
			}
		}
	}
	return problems
}
