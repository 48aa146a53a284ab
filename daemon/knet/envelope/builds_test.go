//go:build system

package envelope

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestPureGo(t *testing.T) {
	if out, err := exec.Command("go", "list", "-tags=purego", "-f={{.SFiles}}").CombinedOutput(); err != nil || string(out) != "[]\n" {
		t.Errorf("assembly in a purego build: %s %v", out, err)
	}
	if out, err := exec.Command("go", "test", "-tags=purego", "-vet=off", "-short", "-run=Golden|Many|KnownAnswer").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// On s390x the standard library's cipher modes share memory with the block cipher.
func TestEmulatedS390x(t *testing.T) {
	qemu, err := exec.LookPath("qemu-s390x")
	if err != nil {
		t.Skip("skip: qemu-s390x is not installed (Debian: qemu-user)")
	}
	cmd := exec.Command("go", "test", "-v", "-vet=off", "-exec", qemu, "-tags=cpacf", "-ldflags=-checklinkname=0", "-run", "CPACF|KnownAnswer|Golden")
	cmd.Env = append(os.Environ(), "GOARCH=s390x", "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "PASS: TestCPACFGetsKey") {
		t.Fatalf("%v\n%s", err, out)
	}
}
