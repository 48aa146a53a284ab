//go:build vm

package vm

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/qemu"
)

// accelerator is "kvm" or "tcg", or empty until selectAccelerator has run.
var accelerator = flag.String("accel", "", "kvm or tcg; by default kvm if a guest boots with it")

// selectAccelerator tries to boot a guest with KVM. The presence of /dev/kvm proves little: under some
// kinds of nested virtualization a stock kernel hangs, or is slower than under emulation.
func selectAccelerator(t *testing.T) {
	switch *accelerator {
	case "kvm", "tcg":
		return
	case "":
	default:
		t.Fatalf("-accel is %q, want kvm or tcg", *accelerator)
	}
	const limit = 20 * time.Second
	g := newCluster(t, 1)[0]
	g.powerOn(t, "kvm")
	defer g.cutPower()
	poll(limit, func() bool { return g.has("ready") || g.IsOff() })
	if g.has("ready") {
		*accelerator = "kvm"
		t.Log("using KVM")
	} else {
		*accelerator = "tcg"
		t.Logf("using software emulation: no guest booted with KVM within %v %s", limit, harness.Tail(g.path("qemu.log"), 1))
	}
}

// powerOn starts QEMU without waiting for the boot.
func (g *guest) powerOn(t *testing.T, accel string) {
	must(t, os.RemoveAll(g.path("ready")))
	port, err := g.network.newPort()
	must(t, err)
	log, err := os.Create(g.path("qemu.log"))
	must(t, err)
	g.Machine = qemu.Start(t, g.qemuArguments(accel), log, port, g.newSerialPort(t))
}

// newSerialPort sets g.serial and returns QEMU's end of the connection.
func (g *guest) newSerialPort(t *testing.T) *os.File {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	must(t, err)
	host := os.NewFile(uintptr(pair[0]), "serial port")
	t.Cleanup(func() { _ = host.Close() })
	g.serial = host
	return os.NewFile(uintptr(pair[1]), "serial port")
}

func (g *guest) qemuArguments(accel string) []string {
	kernelArguments := []string{
		"console=ttyS0 loglevel=5 panic=-1 net.ifnames=0 modules_load=virtio_rng,virtio_net",
		// The host may deschedule a guest at any time.
		"no_timer_check tsc=reliable nosoftlockup systemd.default_timeout_start_sec=600",
		// These speed up emulation. With fixed addresses, QEMU translates each library only once.
		"norandmaps mitigations=off cryptomgr.notests init_on_alloc=0 lsm=yama audit=0",
		fmt.Sprintf("systemd.unit=agent.service systemd.show_status=error systemd.hostname=%s systemd.machine_id=%032x", g, g.id),
	}
	args := []string{
		emulator, "-accel", accel, "-smp", "1", "-m", "1G",
		"-kernel", g.image.kernel, "-initrd", g.image.initrd, "-append", strings.Join(kernelArguments, " "),
		"-device", "virtio-rng-pci",
		"-netdev", "tap,id=net,fd=3", "-device", fmt.Sprintf("virtio-net-pci,netdev=net,romfile=,mac=52:54:00:00:00:%02x", g.id),
		"-virtfs", "local,mount_tag=host,security_model=none,path=" + g.dir,
		"-chardev", "file,id=console,append=on,path=" + g.path("console.log"), "-serial", "chardev:console",
		"-chardev", "stdio,id=jobs", "-device", "virtio-serial-pci", "-device", "virtserialport,chardev=jobs,name=jobs",
		"-chardev", "socket,id=workload,fd=4", "-device", "virtserialport,chardev=workload,name=workload",
		// Completed writes must survive the death of QEMU, but not that of the host.
		"-drive", "if=virtio,format=qcow2,cache=writethrough,cache.no-flush=on,file=" + g.rootDisk,
	}
	for _, disk := range g.sharedDisks {
		args = append(args, "-drive", "if=virtio,format=raw,cache=unsafe,file.locking=off,file="+disk)
	}
	if accel == "kvm" {
		args = append(args, "-cpu", "host")
	}
	return args
}

// cutPower stops the guest at once. Its disks remain.
func (g *guest) cutPower() {
	if g.Machine != nil {
		qemu.CutPower(g.Machine)
	}
}

// awaitReset waits until the guest resets itself, and checks that the kernel has printed the cause, a regular expression.
func (g *guest) awaitReset(t *testing.T, limit time.Duration, cause string) {
	t.Helper()
	if !poll(limit, g.IsOff) {
		t.Fatalf("%s did not reset within %v", g, limit)
	}
	if !regexp.MustCompile(cause).MatchString(g.read(t, "console.log")) {
		t.Fatalf("%s is off, but its console does not show %q", g, cause)
	}
}
