package config

import (
	"maps"
	"strings"
	"testing"
)

func TestNeedRestart(t *testing.T) {
	plain := withNodes(2, "")
	quorum := func(line string) string { return plain + "quorum {\n" + line + "\n}\n" }
	udp := func(line string) string {
		return withNodes(2, "transport: udp\ncluster_name: a\ninterface {\nlinknumber: 0\n"+line+"\n}")
	}
	for _, tc := range []struct{ one, other, want string }{
		{plain, withNodes(3, "token: 5000"), ""},
		{plain, withNodes(2, "transport: knet\ninterface {\nlinknumber: 0\nmcastport: 5405\n}"), ""},
		{plain, quorum("last_man_standing: 0\ntwo_node: 1"), ""},
		{plain, quorum("wait_for_all: 1\nauto_tie_breaker: 1"), "quorum.auto_tie_breaker quorum.wait_for_all"},
		{plain, withNodes(2, "cluster_name: b\ntransport: udpu"), "totem.cluster_name totem.transport"},
		{plain, withNodes(2, "interface {\nlinknumber: 0\nmcastport: 6000\n}"), "totem.interface.0.mcastport"},
		{plain, strings.Replace(plain, "nodeid: 1", "nodeid: 9", 1), "nodelist.node.0.nodeid"},
		{udp(""), udp("ttl: 3\nmcastaddr: 239.1.1.1"), "totem.interface.0.mcastaddr totem.interface.0.ttl"},
		{udp(""), udp("broadcast: yes"), "totem.interface.0.broadcast"},
	} {
		for _, files := range [][2]string{{tc.one, tc.other}, {tc.other, tc.one}} {
			r := running(t, files[0])
			keys := Prepare(ParseFile, DefaultPath, node1(files[1])).NeedRestart(r.m, r.c)
			if got := strings.Join(keys, " "); got != tc.want {
				t.Errorf("got %q, want %q for\n%s", got, tc.want, files[1])
			}
		}
	}
}

func TestPreviewAppliesNothing(t *testing.T) {
	r := running(t, withNodes(2, ""))
	before := dump(r.m)
	next, keys, err := Prepare(ParseFile, DefaultPath, node1(withNodes(3, ""))).Preview(r.m, r.c)
	if err != nil || len(next.Nodes) != 3 || !keys.Has("nodelist.node.2.nodeid") {
		t.Errorf("preview: %+v, %v", next, err)
	}
	if _, _, err := Prepare(ParseFile, DefaultPath, node1("totem {\n")).Preview(r.m, r.c); err == nil {
		t.Error("a syntax error passed")
	}
	if !maps.Equal(before, dump(r.m)) || len(r.c.Nodes) != 2 {
		t.Error("the running configuration has changed")
	}
}
