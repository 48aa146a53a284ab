package config

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

const confPath = "/etc/corosync/corosync.conf"

func withAddrs(totem string, addrs ...string) string {
	text := "totem {\nversion: 2\ncluster_name: c\n" + totem + "\n}\nnodelist {\n"
	for i, a := range addrs {
		text += fmt.Sprintf("node {\nnodeid: %d\nname: n%[1]d\nring0_addr: %s\n}\n", i+1, a)
	}
	return text + "}\n"
}

func TestLocalNodeByLinkLocalAddress(t *testing.T) {
	for _, c := range []struct {
		listed string
		local  []string
	}{
		{"fe80::2%eth1", []string{"fe80::1%eth0", "fe80::2%eth1"}},
		{"fe80::2%3", []string{"fe80::2%eth1"}},
		{"fe80::2", []string{"fe80::2%eth1"}},
	} {
		env := node1(withAddrs("", "fe80::1%eth1", c.listed))
		env.host, env.addrs = "unlisted", c.local
		if cfg, err := Load(confPath, env, icmap.New()); err != nil || cfg.NodeID != 2 {
			t.Errorf("%+v: not identified as node 2: %v", c, err)
		}
	}
}

func TestReloadChangesZone(t *testing.T) {
	r := running(t, withAddrs("", "fe80::1", "fe80::2"))
	if err := r.reload(withAddrs("", "fe80::1%eth1", "fe80::2%eth2")); err != nil || r.c.Links[0].Bind.Zone() != "eth1" {
		t.Errorf("bound to %v: %v %q", r.c.Links[0].Bind, err, r.log)
	}
}

// splitEnv has IPv4 addresses in a later source than IPv6 addresses.
type splitEnv struct{ *fakeEnv }

func (e splitEnv) resolveFamily(family, name string) ([]netip.Addr, error) {
	return e.Resolve(family + " " + name)
}

func TestCommitResolvesNoNames(t *testing.T) {
	// The second file makes Prepare skip the IPv4 lookup that Commit needs, since ip_version cannot change.
	for totem, accepted := range map[string]bool{"ip_version: ipv4": true, "ip_version: ipv6": false} {
		r := running(t, withAddrs("ip_version: ipv4", "10.99.0.1"))
		env := splitEnv{node1(withAddrs(totem, "10.99.0.1", "peer"))}
		env.hosts = map[string][]string{"peer": {"fd00::2"}, "ip4 peer": {"10.99.0.2"}}
		candidate := Prepare(ParseFile, confPath, env)
		env.asked = 0
		_, err := candidate.Commit(r.m, r.c, logsys.ToTest(t, logsys.Info).Logger("CFG"), nil)
		if env.asked != 0 || (err == nil) != accepted {
			t.Errorf("%s: %d lookups in Commit, error %v", totem, env.asked, err)
		}
	}
}
