//go:build linux

package vm

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"golang.org/x/sys/unix"
)

const qemu = "qemu-system-x86_64"

// image is what all guests of a test run boot from.
type image struct {
	cache                string
	kernel, initrd, disk string
}

var (
	sharedImage = sync.OnceValues(buildImage)
	imageDir    string // holds the files of sharedImage that are not cached
)

func TestMain(m *testing.M) {
	m.Run()
	if err := os.RemoveAll(imageDir); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}

// requireImage skips the test if this host cannot run guests.
func requireImage(t *testing.T) image {
	t.Helper()
	switch {
	case os.Getenv("COROSYNC_VM_TESTS") != "1":
		t.Skip("boots virtual machines: run make test-vm, or set COROSYNC_VM_TESTS=1")
	case os.Geteuid() != 0:
		t.Skip("needs root to build the guest image and network")
	case runtime.GOARCH != "amd64":
		t.Skip("needs an amd64 host")
	}
	for _, tool := range []string{qemu, "qemu-img", "mmdebstrap", "mke2fs"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("needs %s: apt-get install qemu-system-x86 qemu-utils mmdebstrap e2fsprogs", tool)
		}
	}
	if _, err := os.Stat("/dev/net/tun"); err != nil {
		t.Skipf("needs TAP devices: %v", err)
	}
	img, err := sharedImage()
	must(t, err)
	return img
}

func buildImage() (image, error) {
	cache, err := filepath.Abs(cmp.Or(os.Getenv("COROSYNC_VM_CACHE"), "/var/cache/corosync-vm"))
	if err != nil {
		return image{}, err
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return image{}, err
	}
	if imageDir, err = os.MkdirTemp(cache, "run-image-"); err != nil {
		return image{}, err
	}
	destdir, err := installedProduct()
	if err != nil {
		return image{}, err
	}
	base, err := cachedBase(cache)
	if err != nil {
		return image{}, err
	}
	vmload := filepath.Join(imageDir, "vmload")
	if err := runOnHost("env", "CGO_ENABLED=0", "go", "build", "-trimpath", "-o", vmload, "./internal/vmload"); err != nil {
		return image{}, err
	}
	img := image{cache: cache, kernel: base + "/kernel", initrd: base + "/initrd", disk: imageDir + "/disk"}
	return img, runOnHost("bash", "testdata/build-disk.sh", base+"/root", destdir, vmload, img.disk)
}

// installedProduct returns the DESTDIR of a complete installation.
func installedProduct() (string, error) {
	destdir := os.Getenv("COROSYNC_VM_DESTDIR")
	if destdir == "" {
		destdir = filepath.Join(imageDir, "destdir")
		if err := runOnHost("make", "-C", "../..", "install", "PREFIX=/usr", "DESTDIR="+destdir); err != nil {
			return "", err
		}
	}
	// The guests would silently use Debian's version of a missing file.
	for _, file := range []string{"usr/sbin/corosync", "usr/lib/libcpg.so.4", "usr/lib/systemd/system/corosync.service"} {
		if _, err := os.Stat(filepath.Join(destdir, file)); err != nil {
			return "", fmt.Errorf("%s is not the DESTDIR of a complete make install: %w", destdir, err)
		}
	}
	return destdir, nil
}

// cachedBase returns the directory of the Debian base system, which it builds on first use.
func cachedBase(cache string) (string, error) {
	const script = "testdata/build-base.sh"
	recipe, err := os.ReadFile(script)
	if err != nil {
		return "", err
	}
	suite := cmp.Or(os.Getenv("COROSYNC_VM_SUITE"), "bookworm")
	base := filepath.Join(cache, fmt.Sprintf("base-%s-%.6x", suite, sha256.Sum256(recipe)))

	lock, err := os.Open(cache)
	if err != nil {
		return "", err
	}
	defer func() { _ = lock.Close() }()
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX); err != nil {
		return "", fmt.Errorf("locking %s: %w", cache, err)
	}
	if _, err := os.Stat(base); err == nil {
		return base, nil
	}

	fmt.Printf("building %s; this takes a few minutes, once\n", base)
	partial := base + ".partial"
	if err := os.RemoveAll(partial); err != nil {
		return "", err
	}
	if err := os.Mkdir(partial, 0o755); err != nil {
		return "", err
	}
	if err := runOnHost("unshare", "--mount", "bash", script, suite, partial); err != nil {
		return "", err
	}
	return base, os.Rename(partial, base)
}

func runOnHost(name string, args ...string) error {
	cmd := exec.Command(name, args...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, tail(string(out), 40))
	}
	return nil
}
