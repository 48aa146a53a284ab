//go:build system || vm

package platforms

import (
	"debug/elf"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

const top = "../.."

// architecture has the names of one processor.
type architecture struct {
	goarch, debian, gnu string
	machine             elf.Machine
}

var (
	amd64   = architecture{"amd64", "amd64", "x86_64", elf.EM_X86_64}
	arm64   = architecture{"arm64", "arm64", "aarch64", elf.EM_AARCH64}
	ppc64le = architecture{"ppc64le", "ppc64el", "powerpc64le", elf.EM_PPC64}
	s390x   = architecture{"s390x", "s390x", "s390x", elf.EM_S390}

	architectures = []architecture{amd64, arm64, ppc64le, s390x}
)

func (a architecture) compiler() string { return a.gnu + "-linux-gnu-gcc" }

var must, try, run = harness.Must, harness.Try, harness.Run

// install runs `make install` with the prefix /opt/corosync, and returns its DESTDIR. The low priority spares the tests
// of other packages, which have timeouts.
func install(t *testing.T, a architecture, variables ...string) string {
	t.Helper()
	harness.Require(t, "make", a.compiler())
	destdir := t.TempDir()
	run(t, append([]string{"nice", "-n19", "make", "-s", "-C", top, "install", "BUILDDIR=" + t.TempDir(), "DESTDIR=" + destdir, "PREFIX=" + prefix,
		"SYSCONFDIR=" + prefix + "/etc", "GOARCH=" + a.goarch, "CC=" + a.compiler()}, variables...)...)
	return destdir
}

const prefix = "/opt/corosync"
