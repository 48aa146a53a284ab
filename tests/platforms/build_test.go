//go:build system

package platforms

import (
	"debug/elf"
	"go/version"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// withoutDWARF halves the link time. The packages are built with this flag too.
const withoutDWARF = "LDFLAGS=-w"

// Everything compiles for each architecture, and asks no more of glibc than release 2.28 has.
func TestCrossCompile(t *testing.T) {
	for _, a := range architectures {
		t.Run(a.goarch, func(t *testing.T) {
			if a != amd64 {
				harness.Require(t, harness.Long)
			}
			dir := install(t, a, withoutDWARF) + prefix
			for _, pattern := range []string{"sbin/*", "bin/*", "lib/libcorosync-go*.so", "lib/*.so.*.*", "lib/corosync/*"} {
				files, _ := filepath.Glob(filepath.Join(dir, pattern))
				if len(files) == 0 {
					t.Errorf("nothing is installed as %s", pattern)
				}
				for _, file := range files {
					checkELF(t, a, file)
				}
			}
			if a != amd64 {
				t.Run("first call", func(t *testing.T) { firstCall(t, a, dir) })
			}
		})
	}
}

// firstCall loads the core under QEMU's user mode, and lets it look for a daemon in an empty network namespace.
func firstCall(t *testing.T, a architecture, dir string) {
	emulator := "qemu-" + strings.Replace(a.gnu, "powerpc", "ppc", 1)
	harness.Require(t, emulator)
	needNamespace(t)
	must(t, os.WriteFile(dir+"/client.c", []byte(client), 0o644))
	run(t, a.compiler(), "-o", dir+"/client", dir+"/client.c", "-I"+dir+"/include", "-L"+dir+"/lib", "-Wl,-rpath,"+dir+"/lib", "-Wl,-rpath-link,"+dir+"/lib", "-lcpg")
	out := run(t, "unshare", "-rn", emulator, "-L", "/usr/"+a.gnu+"-linux-gnu", "-E", "LD_DEBUG=files", dir+"/client")
	checkClient(t, dir, out)
}

// movedIntoLibc matches the functions that glibc 2.28 has only in libpthread or libdl.
func movedIntoLibc(name string) bool {
	return strings.HasPrefix(name, "sem_") || slices.Contains([]string{"pthread_create", "pthread_join", "pthread_sigmask", "dlopen", "dlsym"}, name)
}

func checkELF(t *testing.T, a architecture, file string) {
	t.Helper()
	f, err := elf.Open(file)
	must(t, err)
	defer func() { _ = f.Close() }()
	if f.Machine != a.machine {
		t.Errorf("%s is for %v", file, f.Machine)
	}
	symbols, _ := f.ImportedSymbols() // a static executable has none
	for _, s := range symbols {
		release, ok := strings.CutPrefix(s.Version, "GLIBC_")
		if ok && version.Compare("go"+release, "go2.28.0") > 0 || s.Library == "libc.so.6" && movedIntoLibc(s.Name) {
			t.Errorf("%s needs %s@%s of %s", filepath.Base(file), s.Name, s.Version, s.Library)
		}
	}
}

func TestRefuses32Bits(t *testing.T) {
	harness.Require(t, "make")
	for _, argv := range [][]string{
		{"make", "-s", "-C", top, "BUILDDIR=" + t.TempDir(), "GOARCH=arm"},
		{"nice", "-n19", "env", "GOARCH=386", "go", "build", top + "/libcorosync-go/qbipc"},
	} {
		if out, err := try(argv...); err == nil || !strings.Contains(out, "needs a 64-bit architecture") {
			t.Errorf("%v: %v\n%s", argv, err, out)
		}
	}
}

// The go command downloads the toolchain into GOMODCACHE, where it refuses overlays.
func TestDownloadedToolchain(t *testing.T) {
	harness.Require(t, harness.Long)
	harness.Require(t, "make", "gcc")
	t.Setenv("GOTOOLCHAIN", "go1.27.3")
	if out, err := try("go", "version"); err != nil {
		t.Skipf("skip: cannot download the toolchain: %s", out)
	}
	build := t.TempDir()
	if out := run(t, "make", "-s", "-C", top, "demo", "BUILDDIR="+build); strings.Contains(out, "unpatched") {
		t.Errorf("the runtime patches do not apply:\n%s", out)
	}
	if out := run(t, "go", "version", build+"/libcorosync-go.so"); !strings.Contains(out, "go1.27.3") {
		t.Errorf("built with another release: %s", out)
	}
	run(t, "go", "test", "-tags=cluster,system", "-parallel=8", "-count=1", "-timeout=30m", top+"/tests/capi", top+"/libcorosync-go/core/overlay")
}
