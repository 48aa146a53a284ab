//go:build cluster || system || timing

package netns

import (
	"fmt"
	"os"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

func (c *Cluster) must(err error) {
	c.t.Helper()
	harness.Must(c.t, err)
}

func TestMain(m *testing.M) {
	os.Exit(Stage(func() int {
		if ok, _ := Supported(); ok {
			if err := ProvideTools("corosync-quorumtool", "corosync-cfgtool", "corosync-cmapctl", "corosync-cpgtool"); err != nil {
				fmt.Fprintln(os.Stderr, err)
				return 1
			}
		}
		return m.Run()
	}))
}

// kinds are the daemons that every scenario runs on: the C daemon shows that
// the scenario is sound.
var kinds = []struct {
	name string
	get  func(testing.TB) Daemon
}{
	{"c", func(testing.TB) Daemon { return CDaemon() }},
	{"go", GoDaemon},
}

func eachDaemon(t *testing.T, f func(t *testing.T, d Daemon)) {
	for _, k := range kinds {
		t.Run(k.name, func(t *testing.T) {
			Need(t, "corosync-quorumtool")
			f(t, k.get(t))
		})
	}
}
