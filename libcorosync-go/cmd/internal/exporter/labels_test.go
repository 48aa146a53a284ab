package exporter

import (
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
)

func TestControlCharactersInLabels(t *testing.T) {
	d := node2(t)
	for key, value := range map[string]string{
		"totem.cluster_name": "ü\x1b\u202e", "nodelist.node.0.name": "a\r", "nodelist.node.1.name": `a\r`, "nodelist.node.2.name": "a\n",
		"stats.ipcs.service2.91.0x1.procname": "p\a", "stats.ipcs.service2.92.0x1.procname": `p\a`, "stats.ipcs.service2.93.0x1.procname": "p\u009b",
	} {
		d.Keys[key] = cmap.Of(value)
	}
	_, scrape := serve(d.Services(), time.Minute)
	got := scrape()
	for _, want := range []string{
		`{cluster="ü\\x1b\\u202e"} 1`, `{id="1",node="1"} 1`, `{id="2",node="2"} 1`, `{id="3",node="a\\n"} 1`,
		`connections{client="p\\a",service="cpg"} 2`, `connections{client="p\\u009b",service="cpg"} 1`,
	} {
		if !strings.Contains(got, want) || strings.ContainsAny(got, "\x1b\u202e\r\a\u009b") {
			t.Fatalf("want %s and no control character in %q", want, got)
		}
	}
}
