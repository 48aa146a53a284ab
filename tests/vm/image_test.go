//go:build vm

package vm

import (
	"flag"
	"runtime"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/qemu"
)

const emulator = "qemu-system-x86_64"

var (
	suite   = flag.String("suite", "bookworm", "Debian release of the guests")
	destdir = flag.String("destdir", "", "absolute DESTDIR of make install PREFIX=/usr, to test instead of this tree")
)

// image is what all guests of a test run boot from.
type image struct{ kernel, initrd, disk string }

// requireImage skips the test if this host cannot run guests.
func requireImage(t *testing.T) image {
	t.Helper()
	if runtime.GOARCH != "amd64" {
		t.Skip("needs an amd64 host")
	}
	harness.Require(t, emulator, "qemu-img", "mke2fs", "/dev/net/tun")
	base := qemu.Base(t, "testdata/build-base.sh", *suite)
	product := *destdir
	if product == "" {
		product = harness.Installed(t)
	}
	// The guests would silently use Debian's version of a missing file. The digests renew the disk when -destdir changes.
	digests := harness.Run(t, "env", "-C", product+"/usr", "sha256sum", "sbin/corosync", "sbin/corosync-plugin", "lib/libcpg.so.4", "lib/libcorosync-go.so", "lib/systemd/system/corosync.service")
	dir := harness.Build(t, "env", "-C", "tests/vm", "DIGESTS="+digests, "bash", "testdata/build-disk.sh",
		base+"/root", product, harness.Program(t, "tests/vm/internal/vmload"), harness.Out+"/disk")
	return image{kernel: base + "/kernel", initrd: base + "/initrd", disk: dir + "/disk"}
}
