//go:build linux

package slowdisk

import (
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const diskBytes = 512 << 20 // sparse

// Disk holds the state directory of a node.
type Disk struct {
	t       testing.TB
	image   *os.File
	delay   atomic.Int64
	delayed atomic.Int64
	hung    sync.Mutex
}

// Mount replaces the state directory of a stopped node with an empty disk, until the cluster ends.
func Mount(t testing.TB, n *netns.Node) *Disk {
	t.Helper()
	harness.Require(t, harness.Root, "mkfs.ext4", "/dev/fuse", "/dev/loop-control")
	image, err := os.Create(filepath.Join(n.Dir(), "disk"))
	harness.Must(t, err)
	harness.Must(t, image.Truncate(diskBytes))
	n.Exec("mkfs.ext4", "-q", "-b4096", "-E", "lazy_journal_init=1", image.Name())
	fd, err := unix.Open("/dev/fuse", unix.O_RDWR|unix.O_CLOEXEC, 0) // os.Open would poll it, which fails before the mount
	harness.Must(t, err)
	device := os.NewFile(uintptr(fd), "/dev/fuse")
	mount := n.Command("mount", "-cin", "-t", "fuse", "-o", "fd=3,rootmode=100000,user_id=0,group_id=0,allow_other", "slowdisk", image.Name())
	mount.ExtraFiles = []*os.File{device}
	if out, err := mount.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", mount, err, out)
	}
	d := &Disk{t: t, image: image}
	go d.serve(device)
	n.Exec("mount", "-t", "ext4", "-o", "loop,noinit_itable", image.Name(), "/var/lib/corosync")
	t.Cleanup(func() { d.SetDelay(0) })
	return d
}

// SetDelay sets the duration of each flush of the device. A synchronous write takes one or more.
func (d *Disk) SetDelay(delay time.Duration) { d.delay.Store(int64(delay)) }

// Hang blocks the next flush, and all later requests, until release is called or the test ends.
func (d *Disk) Hang() (release func()) {
	d.hung.Lock()
	release = sync.OnceFunc(d.hung.Unlock)
	d.t.Cleanup(release)
	return release
}

// Delayed counts the flushes that were delayed or blocked, so that a test can verify that its fault had an effect.
func (d *Disk) Delayed() int64 { return d.delayed.Load() }

func (d *Disk) flush() {
	if !d.hung.TryLock() {
		d.delayed.Add(1)
		d.hung.Lock()
	}
	d.hung.Unlock()
	if delay := d.delay.Load(); delay > 0 {
		d.delayed.Add(1)
		time.Sleep(time.Duration(delay))
	}
}
