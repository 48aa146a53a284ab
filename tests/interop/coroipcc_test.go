//go:build system

package interop

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// linkAll makes a symbolic link in dir for each matching file whose name is still free.
func linkAll(t *testing.T, dir, pattern string) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	for _, file := range files {
		if err := os.Symlink(file, filepath.Join(dir, filepath.Base(file))); err != nil && !os.IsExist(err) {
			t.Fatal(err)
		}
	}
}

// TestOpenAISOnCoroipcc runs the test programs and libraries of openais 1.1.4 on our libcoroipcc: with our services,
// and with its own plug-ins. openais may have been built against corosync 1.4 or against our installed files.
func TestOpenAISOnCoroipcc(t *testing.T) {
	prefix, ours, mixed, bin := openais(t), netns.BuildLibraries(t), t.TempDir(), withRunner(t)
	lib := filepath.Join(mixed, "lib")
	if err := os.Mkdir(lib, 0o755); err != nil {
		t.Fatal(err)
	}
	linkAll(t, lib, prefix+"/lib/libSa*.so.*")
	linkAll(t, lib, ours+"/libcoro*")
	linkAll(t, bin, ours+"/corosync-plugin-host")
	peers := t.TempDir()
	harness.Must(t, errors.Join(os.Symlink(mixed, peers+"/openais"), os.Symlink(harness.Peer(t, "openais-tests"), peers+"/openais-tests")))
	t.Setenv("COROSYNC_PEERS", peers)
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")

	for _, kind := range []string{"built-in services", "plug-ins"} {
		t.Run(kind, func(t *testing.T) {
			c := netns.New(t, netns.Options{Nodes: 3, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(bin, "corosync")}})
			c.UpAndFormed(formTimeout)
			loaded := c.Node(2).Exec(with(lib, "LD_TRACE_LOADED_OBJECTS=1", filepath.Join(harness.Peer(t, "openais-tests"), "testckpt"))...)
			for _, name := range []string{"libSaCkpt.so.3", "libcoroipcc.so.4", "libcorosync-go-shim.so.1"} {
				if !strings.Contains(loaded, filepath.Join(lib, name)) {
					t.Fatalf("testckpt does not load %s from %s:\n%s", name, lib, loaded)
				}
			}
			for _, name := range safServices {
				load := []string{cfgtool, "--load", "openais_" + name}
				if kind == "plug-ins" {
					load = append(load, filepath.Join(prefix, "libexec/lcrso/service_"+name+".lcrso"))
				}
				for _, n := range c.Nodes {
					n.Exec(load...)
				}
			}
			openaisPrograms(t, c.Node(2), "", "testclm", "testckpt", "testlck", "testmsg", "testevt")
		})
	}
}
