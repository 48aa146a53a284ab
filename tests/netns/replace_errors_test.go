//go:build system

package netns

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// buildFaultyDaemon returns a daemon that fails at the step that /etc/corosync/fault names.
func buildFaultyDaemon(t *testing.T) string {
	t.Helper()
	const signature = "func (n *Node) Hand(s *handover.State) {"
	const faults = `
	defer func() {
		switch fault, _ := (config.OS{}).ReadFile("/etc/corosync/fault"); {
		case string(fault) == "save" && s.Saving(), string(fault) == "restore" && !s.Saving():
			panic("injected panic")
		case string(fault) == "error" && !s.Saving():
			s.Fail(fmt.Errorf("injected error"))
		}
	}()`
	dir, source := t.TempDir(), filepath.Join(harness.Top, "daemon/node/handover.go")
	text, err := os.ReadFile(source)
	if !strings.Contains(string(text), signature) {
		t.Fatalf("%s has no %q: %v", source, signature, err)
	}
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{source: dir + "/faulty.go"}})
	if err = errors.Join(err, os.WriteFile(dir+"/overlay.json", overlay, 0o644),
		os.WriteFile(dir+"/faulty.go", []byte(strings.Replace(string(text), signature, signature+faults, 1)), 0o644)); err != nil {
		t.Fatal(err)
	}
	return harness.Program(t, "daemon/cmd/corosync", "-overlay", dir+"/overlay.json")
}

func TestReplaceReportsCause(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 2, buildFaultyDaemon(t))
	ring := o.UpAndFormed(patience)
	for fault, want := range map[string]string{
		"save":    "failed: the running daemon panicked while saving its state: injected panic",
		"restore": "failed: the new daemon panicked: injected panic",
		"error":   "failed: injected error",
	} {
		o.writeEtc("fault", fault)
		o.expect(1, want, o.cfgtool, "--replace")
	}
	o.writeEtc("fault", "")
	o.expect(1, "exit status 1", o.cfgtool, "--replace", "/bin/false")
	o.expect(0, "done: ", o.cfgtool, "--replace")
	if now := o.WaitRing(patience); now != ring {
		t.Errorf("the ring changed from %s to %s", ring, now)
	}
}

func TestReplacePaths(t *testing.T) {
	t.Parallel()
	Need(t, "unshare", "mount")
	o := newOperator(t, 1, GoDaemon(t).Path)
	hidden := t.TempDir()
	startThrough(o.n, "unshare", "-m", "sh", "-c", `mount -t tmpfs tmpfs "$0" && exec "$@"`, hidden)
	o.UpAndFormed(patience)
	o.install(BuildGo(t, "libcorosync-go/component/example/kv"), filepath.Join(o.Dir(), "kv 2"))
	o.expect(0, "done: kv", "env", "-C", o.Dir(), o.cfgtool, "--load", "kv", "kv 2")
	o.expect(0, "done: kv", "env", "-C", o.Dir(), o.cfgtool, "--replace", "kv", "./kv 2")
	o.expect(0, "done: process", "env", "-C", o.n.Dir(), o.cfgtool, "--replace", "../corosync")

	o.install(o.daemon, hidden+"/next")
	o.expect(1, "sandbox hides it", o.cfgtool, "--replace", hidden+"/next")
	o.expect(1, "sandbox hides it", o.cfgtool, "--replace", "kv", hidden+"/next")
	if out, _ := o.n.Try(o.cfgtool, "--replace", hidden+"/missing"); strings.Contains(out, "sandbox") {
		t.Errorf("a missing file is attributed to the sandbox: %s", out)
	}
}

// The log level does not affect a live upgrade.
func TestReplaceWhileTracing(t *testing.T) {
	t.Parallel()
	c := New(t, Options{TokenMS: -1, Daemon: GoDaemon(t), Logging: []KV{{Key: "debug", Value: "trace"}}})
	ring := c.UpAndFormed(patience)
	c.Node(1).Exec(BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--replace")
	if after := c.WaitRing(patience); after != ring {
		t.Errorf("the ring changed from %s to %s", ring, after)
	}
}
