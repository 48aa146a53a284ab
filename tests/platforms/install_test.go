//go:build system

package platforms

import (
	"archive/zip"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

const client = `#include <stdio.h>
#include <corosync/cpg.h>
int main(void) { cpg_handle_t h; printf("%d\n", cpg_initialize(&h, 0)); return 0; }
`

func needNamespace(t *testing.T) {
	t.Helper()
	if out, err := try("unshare", "-rn", "true"); err != nil {
		t.Skipf("skip: needs a network namespace, to be away from this machine's daemon: %v %s", err, out)
	}
}

// checkClient checks the output of client with LD_DEBUG=files.
func checkClient(t *testing.T, dir, out string) {
	t.Helper()
	if !strings.Contains(out, "calling init: "+dir+"/lib/libcorosync-go.so") || !strings.Contains(out, "\n2\n") {
		t.Errorf("want our core and CS_ERR_LIBRARY:\n%s", out)
	}
}

// A program finds our libraries in their prefix, also if it has loaded the distribution's libcorosync_common first.
func TestPrefix(t *testing.T) {
	harness.Require(t, "make", "gcc", "pkg-config")
	needNamespace(t)
	dir := t.TempDir()
	run(t, "nice", "-n19", "make", "-s", "-C", top, "install", withoutDWARF, "BUILDDIR="+t.TempDir(), "PREFIX="+dir, "SYSCONFDIR="+dir+"/etc", "LOCALSTATEDIR="+dir+"/var")
	must(t, os.WriteFile(dir+"/client.c", []byte(client), 0o644))
	// This search path has no file of libqb.
	flags := run(t, "env", "PKG_CONFIG_PATH=", "PKG_CONFIG_LIBDIR="+dir+"/lib/pkgconfig", "pkg-config", "--cflags", "--libs", "libcpg")
	run(t, append([]string{"gcc", "-o", dir + "/client", dir + "/client.c", "-Wl,-rpath," + dir + "/lib"}, strings.Fields(flags)...)...)

	theirs, _ := filepath.Glob("/usr/lib/*/libcorosync_common.so.4")
	for _, preload := range append(theirs, "") {
		checkClient(t, dir, run(t, "unshare", "-rn", "env", "LD_PRELOAD="+preload, "LD_DEBUG=files", dir+"/client"))
	}
}

func TestInstallWithoutLibraries(t *testing.T) {
	harness.Require(t, "make")
	for _, variables := range [][]string{{"WITH_LIBS=no", "CC=false"}, {"CC=no-such-compiler"}} {
		dir := t.TempDir()
		run(t, append([]string{"nice", "-n19", "make", "-s", "-C", top, "install", withoutDWARF, "BUILDDIR=" + t.TempDir(), "DESTDIR=" + dir}, variables...)...)
		run(t, dir+"/usr/sbin/corosync", "-v")
		// Headers and .pc files would shadow those of the distribution's libraries.
		for _, pattern := range []string{"usr/lib/*.so*", "usr/lib/pkgconfig/*", "usr/include/*", "usr/share/man/man3/*"} {
			if files, _ := filepath.Glob(filepath.Join(dir, pattern)); len(files) > 0 {
				t.Errorf("%v installs %s", variables, files[0])
			}
		}
	}
}

// `go install` builds from an archive without a repository. The test serves one from a directory, and all other modules
// from the module cache.
func TestGoInstall(t *testing.T) {
	harness.Require(t, harness.Long)
	harness.Require(t, "git")
	const module, release = "github.com/corosync-go/corosync", "v0.1.0"
	proxy, bin := t.TempDir(), t.TempDir()
	versions := filepath.Join(proxy, module, "@v")
	must(t, os.MkdirAll(versions, 0o755))
	run(t, "cp", top+"/go.mod", versions+"/"+release+".mod")
	must(t, os.WriteFile(versions+"/list", []byte(release+"\n"), 0o644))
	must(t, os.WriteFile(versions+"/"+release+".info", []byte(`{"Version":"`+release+`"}`), 0o644))
	file, err := os.Create(versions + "/" + release + ".zip")
	must(t, err)
	archive := zip.NewWriter(file)
	for name := range strings.Lines(run(t, "git", "-C", top, "ls-files", "-co", "--exclude-standard")) {
		name = strings.TrimSpace(name)
		if content, err := fs.ReadFile(os.DirFS(top), name); err == nil {
			w, err := archive.Create(module + "@" + release + "/" + name)
			must(t, err)
			_, err = w.Write(content)
			must(t, err)
		}
	}
	must(t, archive.Close())
	must(t, file.Close())

	cache := strings.TrimSpace(run(t, "go", "env", "GOMODCACHE"))
	cmd := exec.Command("go", "install", "-modcacherw", "-trimpath", module+"/daemon/cmd/corosync@"+release)
	cmd.Dir = bin
	cmd.Env = append(os.Environ(), "GOBIN="+bin, "GOMODCACHE="+t.TempDir(), "GONOSUMDB=*", "GOPROXY=file://"+proxy+",file://"+cache+"/cache/download")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out := run(t, bin+"/corosync", "-v"); !strings.Contains(out, "commit "+release+"\n") {
		t.Errorf("no version:\n%s", out)
	}
}
