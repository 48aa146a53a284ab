//go:build linux

package docs

import (
	_ "embed"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestMain(m *testing.M) { netns.Main(m) }

//go:embed testdata/shell.sh
var standIns string

// commandTimeout allows for a build with an empty cache.
const commandTimeout = 20 * time.Minute

// runShell runs a script on a node, with the stand-ins and the given NAME=value variables.
func runShell(node *netns.Node, env []string, script string) (string, error) {
	argv := append(append([]string{"env"}, env...), "bash", "-c", standIns+script)
	return node.TryTimeout(commandTimeout, "", argv...)
}

// installPrograms builds main packages of the tree into dir.
func installPrograms(t *testing.T, dir string, packages ...string) {
	t.Helper()
	must(t, os.MkdirAll(dir, 0o755))
	for _, pkg := range packages {
		// A hard link, because corosync-lab looks for the daemon beside its own executable.
		must(t, os.Link(netns.BuildGo(t, pkg), filepath.Join(dir, filepath.Base(pkg))))
	}
}

var must = harness.Must
