//go:build vm

package platforms

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/qemu"
)

// image is what a guest boots: Debian with our installation in its prefix, and the test programs in /test.
type image struct {
	arch           architecture
	kernel, initrd string
	devices        []string // further arguments of QEMU
}

func newImage(t *testing.T, a architecture, suite string) image {
	t.Helper()
	harness.Require(t, emulators[a][0], a.compiler(), "cpio", "depmod")
	base := qemu.Base(t, "testdata/base.sh", suite, a.debian)
	root := install(t, a, "RUNTIME=patched")
	must(t, os.Mkdir(root+"/test", 0o755))
	lib := root + prefix + "/lib"
	const hazards = top + "/tests/capi/testdata/hazards/"
	for _, source := range []string{"testdata/exchange", hazards + "hazards", hazards + "resources", hazards + "fork"} {
		// With the stand-ins, the programs also run on the glibc of Debian 11.
		glibc := t.TempDir()
		run(t, top+"/libcorosync-go/shim/glibc-stubs", glibc, a.compiler())
		run(t, a.compiler(), "-O1", "-w", "-I"+top+"/include", "-I"+glibc, "-o", root+"/test/"+filepath.Base(source), source+".c",
			top+"/libcorosync-go/shim/glibc-start.c", "-Wl,--wrap=__libc_start_main", "-L"+glibc, "-L"+lib, "-Wl,-rpath-link,"+lib+":"+glibc,
			"-Wl,--as-needed", "-lcpg", "-lcmap", "-lquorum", "-lvotequorum", "-lcfg", "-lpthread", "-ldl", "-lrt")
	}
	run(t, "cp", "testdata/init", root)
	img := image{arch: a, kernel: base + "/kernel", initrd: t.TempDir() + "/initrd"}
	run(t, "sh", "-ec", `cd "$0"; chmod 755 .; { cat "$1"; find init test opt | cpio --quiet -o -H newc; } >"$2"`, root, base+"/initrd", img.initrd)
	return img
}
