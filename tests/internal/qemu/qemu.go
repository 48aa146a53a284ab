package qemu

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// Base returns the directory that a bash script fills, as its last argument. It is kept until the script changes.
func Base(t testing.TB, script string, args ...string) string {
	t.Helper()
	harness.Require(t, harness.Root, "mmdebstrap")
	recipe, err := os.ReadFile(script)
	harness.Must(t, err)
	dir := fmt.Sprintf("%s/vm-%s-%.6x", harness.Systems, strings.Join(args, "-"), sha256.Sum256(recipe))
	harness.Must(t, harness.Cache(dir, func(partial string) error {
		_, err := harness.Try(slices.Concat([]string{"unshare", "--mount", "bash", script}, args, []string{partial})...)
		return err
	}))
	return dir
}

// Machine is a QEMU process.
type Machine struct {
	Stdin   io.Writer
	process *os.Process
	off     chan struct{}
}

// Start runs a machine until [CutPower]. It passes files as the descriptors from 3 on, and closes them and output.
func Start(t testing.TB, argv []string, output *os.File, files ...*os.File) *Machine {
	t.Helper()
	harness.Admit(t)
	cmd := exec.Command(argv[0], append([]string{"-nodefaults", "-display", "none", "-no-reboot"}, argv[1:]...)...)
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = output, output, files
	// With autogroup scheduling, a separate session gives each guest its own share of a busy host.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	stdin, err := cmd.StdinPipe()
	harness.Must(t, err)
	harness.Must(t, cmd.Start())
	m := &Machine{stdin, cmd.Process, make(chan struct{})}
	go func() {
		_ = cmd.Wait() // the output shows why
		close(m.off)
	}()
	for _, f := range append(files, output) {
		harness.Must(t, f.Close())
	}
	return m
}

// CutPower stops machines at the same moment. Their disks remain.
func CutPower(machines ...*Machine) {
	for _, m := range machines {
		_ = m.process.Kill() // fails only if it is already off
	}
	for _, m := range machines {
		<-m.off
	}
}

// IsOff reports whether QEMU has exited, which it also does when the guest resets itself.
func (m *Machine) IsOff() bool {
	select {
	case <-m.off:
		return true
	default:
		return false
	}
}
