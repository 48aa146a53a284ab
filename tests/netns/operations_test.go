//go:build cluster || system || timing

package netns

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/release"
)

// operator administers node 1 of a cluster, whose daemon is installed at a path of its own.
type operator struct {
	*Cluster
	n                        *Node
	cfgtool, cmapctl, daemon string
}

func releasedDaemonPath(t *testing.T) string {
	t.Helper()
	return release.Program(t, release.Second, "daemon/cmd/corosync")
}

func newOperator(t *testing.T, nodes int, daemon string) operator {
	t.Helper()
	c := New(t, Options{Nodes: nodes, Transport: Knet, TokenMS: 3000, Daemon: GoDaemon(t)})
	o := operator{
		Cluster: c, n: c.Node(1), daemon: filepath.Join(c.Dir(), "corosync"),
		cfgtool: BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"),
		cmapctl: BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl"),
	}
	o.install(daemon, o.daemon)
	o.n.Daemon.Path = o.daemon
	return o
}

// install replaces a file as a package manager does.
func (o operator) install(from, to string) {
	o.t.Helper()
	o.n.Exec("sh", "-c", `cp "$0" "$1.new" && mv "$1.new" "$1"`, from, to)
}

func (o operator) writeEtc(name, text string) {
	o.t.Helper()
	if err := os.WriteFile(filepath.Join(o.n.Dir(), "etc", name), []byte(text), 0o600); err != nil {
		o.t.Fatal(err)
	}
}

// edit writes the original corosync.conf with the given pairs of old and new text.
func (o operator) edit(pairs ...string) {
	o.t.Helper()
	o.writeEtc("corosync.conf", strings.NewReplacer(pairs...).Replace(o.Opt.Conf()))
}

// expect runs a command and checks its exit code. want has parts of the output, separated by "|".
func (o operator) expect(code int, want string, argv ...string) {
	o.t.Helper()
	out, err := o.n.Try(argv...)
	for part := range strings.SplitSeq(want, "|") {
		if ExitCode(err) != code || !strings.Contains(out, part) {
			o.t.Fatalf("%q: want exit code %d and %q, got %v:\n%s", argv, code, part, err, out)
		}
	}
}

func (o operator) configKeys() string {
	o.t.Helper()
	return o.n.Exec(o.cmapctl, "nodelist.", "totem.", "quorum.", "logging.", "uidgid.", "runtime.config.")
}
