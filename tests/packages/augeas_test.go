//go:build system

package packages

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// augtool applies commands to a corosync.conf, and returns the saved file.
func augtool(t *testing.T, conf, commands string) string {
	t.Helper()
	harness.Require(t, "augtool")
	root := t.TempDir()
	path := filepath.Join(root, "etc/corosync/corosync.conf")
	harness.Must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	harness.Must(t, os.WriteFile(path, []byte(conf), 0o644))
	harness.Run(t, "bash", "-c", `augtool -A -r "$0" -I ../../packaging/augeas -t 'Corosync incl /etc/corosync/corosync.conf' <<<"$1"`,
		root, "context /files/etc/corosync/corosync.conf\n"+commands+"\nsave\nerrors")
	return harness.ReadFile(t, path)
}

func TestAugeasEditsTheExample(t *testing.T) {
	example := harness.ReadFile(t, "../../corosync.conf.example")
	got := augtool(t, example, `set totem/cluster_name web
rm quorum/two_node
set nodelist/node[name="node2"]/ring1_addr 2001:db8::2
set nodelist/node[last()+1]/nodeid 3
set nozzle/name noz0`)
	want := strings.NewReplacer("testcluster", "web", "\ttwo_node: 1\n", "", "198.51.100.12\n\t}\n", "2001:db8::2\n\t}\nnode {\nnodeid: 3\n}\n").
		Replace(example) + "nozzle {\nname: noz0\n}\n"
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestAugeasKeepsTheLayout(t *testing.T) {
	for _, conf := range []string{
		"totem{\nversion:2\n}\n",
		"\ufeff# Zürich {\r\n#\r\n\r\ntotem {\r\n\tversion : 2 \r\n}\r\n",
		"top: a } # b\ntotem: {\n version: 2\n cluster_name:\n interface {\n }\n}\n",
		"totem {\nversion: 2\n}\nresources {\nprocess {\nmy-app {\nstate: \"a b\"\n}\n}\n}\n",
	} {
		if got := augtool(t, conf, "set totem/version 3"); got != strings.Replace(conf, "2", "3", 1) {
			t.Errorf("%q became %q", conf, got)
		}
	}
}
