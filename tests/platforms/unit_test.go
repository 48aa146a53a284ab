//go:build vm

package platforms

import (
	"fmt"
	"path"
	"path/filepath"
	"testing"
)

// byteOrderPackages read or write integers in host byte order: in messages, files, shared memory or system calls.
var byteOrderPackages = []string{
	"daemon/engine/cmap", "daemon/engine/cpg", "daemon/engine/votequorum", "daemon/icmap", "daemon/ipcserver", "daemon/knet/compress",
	"daemon/knet/envelope", "daemon/knet/packet", "daemon/logsys", "daemon/loop", "daemon/net/machine", "daemon/syncengine",
	"daemon/totem/driver", "daemon/totem/pg", "daemon/totem/transport/udpu", "daemon/totem/wire", "lcr/handover", "lcr/internal/keeper",
	"libcorosync-go/cabi", "libcorosync-go/coroipc", "libcorosync-go/cpg", "libcorosync-go/internal/store", "libcorosync-go/ipcmsg",
	"libcorosync-go/qbipc", "libcorosync-go/ring", "libcorosync-go/shm",
}

// notInGuest matches what needs the go command, and one test with hundreds of threads, which takes minutes there.
const notInGuest = "^Example|^TestSchema|^TestWaiters$/#02"

// The unit tests run on a real big-endian kernel. QEMU's user mode translates socket options and netlink incompletely.
func TestUnitTestsOnBigEndian(t *testing.T) {
	img := newImage(t, s390x, "bookworm")
	source, err := filepath.Abs(top)
	must(t, err)
	binaries := t.TempDir()
	for tag, dir := range map[string]string{"source": source, "binaries": binaries} {
		img.devices = append(img.devices, "-fsdev", fmt.Sprintf("local,id=%s,security_model=none,readonly=on,path=%s", tag, dir),
			"-device", fmt.Sprintf("virtio-9p-ccw,fsdev=%s,mount_tag=%[1]s", tag))
	}
	pair := bootPair(t, img, img, "")
	for _, g := range pair {
		g.run(t, "for tag in source binaries; do mkdir /$tag; mount -t 9p -o ro,trans=virtio,msize=262144 $tag /$tag; done; ln -s /busybox/* /bin 2>/dev/null || true")
	}
	idle := make(chan *guest, len(pair))
	for _, g := range pair {
		idle <- g
	}
	for i, pkg := range byteOrderPackages {
		name := fmt.Sprintf("%d-%s.test", i, path.Base(pkg))
		run(t, "env", "GOARCH=s390x", "CGO_ENABLED=0", "go", "test", "-c", "-vet=off", "-o", binaries+"/"+name, top+"/"+pkg)
		t.Run(pkg, func(t *testing.T) {
			t.Parallel()
			g := <-idle
			defer func() { idle <- g }()
			// The copy stays: QEMU 7.2 may run stale translations if the page of one program is reused for another.
			if out, ok := g.try(t, fmt.Sprintf("cp /binaries/%s /; cd /source/%s; /%[1]s -test.timeout=220s -test.skip='%[3]s'", name, pkg, notInGuest)); !ok {
				t.Error(out)
			}
		})
	}
}
