//go:build system

package netns

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/release"
)

// waitPending waits until corosync-status on node id reports these pending upgrades of node 1.
func (o operator) waitPending(id int, names, reason string) {
	o.t.Helper()
	tool := BuildGo(o.t, "libcorosync-go/cmd/corosync-status")
	o.Eventually(patience, func() error {
		var status struct {
			Nodes []struct {
				Pending []string `json:"upgrade_pending"`
				Error   string   `json:"upgrade_error"`
			}
		}
		if err := json.Unmarshal([]byte(o.Node(id).Exec(tool, "--json")), &status); err != nil {
			return err
		}
		n := status.Nodes[0]
		if strings.Join(n.Pending, " ") != names || !strings.Contains(n.Error, reason) || reason == "" && n.Error != "" {
			return fmt.Errorf("got %q, want %q and %q", n, names, reason)
		}
		text, _ := o.Node(id).Try(tool, "--check")
		if strings.Contains(text, "upgrade pending on n1: "+names) != (names != "") || !strings.Contains(text, reason) {
			return fmt.Errorf("--check disagrees with %q:\n%s", n, text)
		}
		return nil
	})
}

func TestUpgradePending(t *testing.T) {
	t.Parallel()
	for _, running := range []string{"current", "release"} {
		t.Run(running, func(t *testing.T) {
			o := newOperator(t, 2, GoDaemon(t).Path)
			if running == "release" {
				o.install(releasedDaemonPath(t), o.daemon)
			}
			o.UpAndFormed(patience)
			o.expect(1, "no such file", o.cfgtool, "--replace", "/missing")
			o.waitPending(1, "", "")
			o.expect(0, "done: ", o.cfgtool, "--replace")

			o.install("/etc/passwd", o.daemon)
			o.waitPending(1, "corosync", "")
			if running == "current" {
				o.waitPending(2, "corosync", "")
			}
			o.expect(1, "permission denied", o.cfgtool, "--replace")
			o.waitPending(1, "corosync", "permission denied")
			o.waitPending(2, "corosync", "permission denied")

			o.install(GoDaemon(t).Path, o.daemon)
			o.expect(0, "done: ", o.cfgtool, "--replace")
			o.waitPending(1, "", "")
			o.waitPending(2, "", "")
		})
	}
}

func TestServiceUpgradePending(t *testing.T) {
	t.Parallel()
	const kvPackage = "libcorosync-go/component/example/kv"
	o := newOperator(t, 2, GoDaemon(t).Path)
	kv, installed := BuildGo(t, kvPackage), filepath.Join(o.Dir(), "kv")
	o.UpAndFormed(patience)
	o.install(kv, installed)
	o.expect(0, "done: kv", o.cfgtool, "--load", "kv", installed)
	o.n.Exec(kv, "set", "colour", "blue")
	o.install("/bin/false", installed)
	o.waitPending(1, "kv", "")
	o.expect(1, "done: process|failed: service kv|status 1", o.cfgtool, "--replace")
	o.waitPending(2, "kv", "status 1")
	o.install(kv, installed)
	o.expect(0, "done: process", o.cfgtool, "--replace")
	o.waitPending(1, "", "")
	o.expect(0, "blue", kv, "get", "colour")

	t.Run("release", func(t *testing.T) {
		defer func(parent testing.TB) { o.t = parent }(o.t)
		o.t = t
		cfgtool := release.Program(t, release.Second, "libcorosync-go/cmd/corosync-cfgtool")
		o.install("/bin/false", installed)
		for range 3 { // this tool does not wait for services
			o.expect(0, "done: process", cfgtool, "--replace")
		}
		o.waitPending(1, "kv", "status 1")
		o.install(release.Program(t, release.Second, kvPackage), installed)
		o.expect(0, "done: process", cfgtool, "--replace", releasedDaemonPath(t))
		o.waitPending(1, "", "")
		o.expect(0, "blue", kv, "get", "colour")
	})
}
