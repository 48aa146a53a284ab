//go:build vm

package platforms

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/qemu"
)

// stepTimeout bounds a boot, a command or a wait. It detects hangs and is not a speed target.
const stepTimeout = 4 * time.Minute

var emulators = map[architecture][]string{
	amd64:   {"qemu-system-x86_64", "-cpu", "max"},
	arm64:   {"qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72"},
	ppc64le: {"qemu-system-ppc64", "-machine", "pseries,x-vof=on", "-cpu", "power9"},
	s390x:   {"qemu-system-s390x"},
}

var consoles = map[architecture]string{amd64: "ttyS0", arm64: "ttyAMA0", ppc64le: "hvc0", s390x: "ttysclp0"}

// guest is a virtual machine that runs scripts; see testdata/init.
type guest struct {
	id      int
	scripts io.Writer
	console *os.File
	lines   *bufio.Reader
}

// bootPair boots two connected guests, with the addresses 10.97.0.1 and 10.97.0.2. kernelArguments are for the first.
func bootPair(t *testing.T, first, second image, kernelArguments string) [2]*guest {
	t.Helper()
	wire, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	must(t, err)
	pair := [2]*guest{boot(t, 1, first, wire[0], kernelArguments), boot(t, 2, second, wire[1], "")}
	for _, g := range pair {
		if out, ok := g.finish(t); !ok {
			t.Fatalf("guest %d did not boot:\n%s", g.id, out)
		}
		g.run(t, fmt.Sprintf("hostname node%d; ip address add 10.97.0.%[1]d/24 dev eth0", g.id))
	}
	return pair
}

func boot(t *testing.T, id int, img image, wire int, kernelArguments string) *guest {
	t.Helper()
	network, rng := "virtio-net-pci,romfile=", "virtio-rng-pci"
	if img.arch == s390x {
		network, rng = "virtio-net-ccw", "virtio-rng-ccw"
	}
	argv := slices.Concat(emulators[img.arch], []string{
		"-accel", "tcg", "-m", "2G", "-serial", "stdio", "-device", rng,
		"-netdev", "socket,id=wire,fd=3", "-device", fmt.Sprintf("%s,netdev=wire,mac=52:54:00:00:00:%02x", network, id),
		"-kernel", img.kernel, "-initrd", img.initrd,
		"-append", "loglevel=2 panic=-1 mitigations=off nosoftlockup console=" + consoles[img.arch] + " " + kernelArguments,
	}, img.devices)
	console, output, err := os.Pipe()
	must(t, err)
	m := qemu.Start(t, argv, output, os.NewFile(uintptr(wire), "wire"))
	t.Cleanup(func() {
		qemu.CutPower(m)
		_ = console.Close()
	})
	return &guest{id: id, scripts: m.Stdin, console: console, lines: bufio.NewReader(console)}
}

func (g *guest) start(t *testing.T, script string) {
	t.Helper()
	_, err := fmt.Fprintln(g.scripts, base64.StdEncoding.EncodeToString([]byte(script)))
	must(t, err)
}

// finish returns the output of the script that was started, and whether it succeeded.
func (g *guest) finish(t *testing.T) (string, bool) {
	t.Helper()
	must(t, g.console.SetReadDeadline(time.Now().Add(stepTimeout)))
	var out strings.Builder
	for {
		line, err := g.lines.ReadString('\n')
		if err != nil {
			t.Fatalf("guest %d: %v\n%s%s", g.id, err, out.String(), line)
		}
		line = strings.Trim(line, "\r\n")
		if status, ok := strings.CutPrefix(line, "@status "); ok {
			return strings.TrimSpace(out.String()), status == "0"
		}
		out.WriteString(line + "\n")
	}
}

func (g *guest) try(t *testing.T, script string) (string, bool) {
	t.Helper()
	g.start(t, script)
	return g.finish(t)
}

func (g *guest) run(t *testing.T, script string) string {
	t.Helper()
	out, ok := g.try(t, script)
	if !ok {
		log, _ := g.try(t, "tail -n 40 /tmp/log")
		t.Fatalf("guest %d: %s failed:\n%s\nits daemon's log:\n%s", g.id, script, out, log)
	}
	return out
}

// await repeats a command until it succeeds.
func (g *guest) await(t *testing.T, command string) {
	t.Helper()
	g.run(t, "end=$(($(date +%s) + 90)); until "+command+"; do [ $(date +%s) -lt $end ] || exit 1; sleep 0.5; done >/dev/null 2>&1")
}
