package config

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
)

func TestStrayServiceFiles(t *testing.T) {
	const dir = "/etc/corosync/service.d"
	for text, skipped := range map[string]bool{
		"Put services such as corosync_fence here\n":  true,
		"b0VIM\x00}\x00durable: yes\x00service {\x00": true,
		serviceSection("name: a") + "}\n":             true,
		serviceSection("name: a", "my key: 1"):        true,
		"service {\nname: a\n":                        true,
		"service {\nname: a\ndurable: yes\n":          false,
		"service { name: corosync_fence }\n":          false,
		serviceSection("name = corosync_fence"):       false,
	} {
		m, env := icmap.New(), &fakeEnv{
			files: map[string]string{DefaultPath: "", dir + "/a": text, dir + "/b": serviceSection("name: b")},
			dirs:  map[string][]string{dir: {dir + "/a", dir + "/b"}},
		}
		_, err := ParseFile(DefaultPath, env, m)
		if (err == nil) != skipped || m.Has("service.b.program") != skipped || m.Has("service.a.program") {
			t.Errorf("%q: error %v; want it skipped as a whole: %v", text, err, skipped)
		}
	}
}
