//go:build system

package capi

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// The fallback survives the same hazards as the patched runtime, but for the differences that docs/c-api.md lists.
func TestUnpatchedRuntime(t *testing.T) {
	dir := netns.BuildLibrariesWith(t, "RUNTIME=unpatched")
	inProcessNode(t)
	t.Setenv("UNPATCHED_RUNTIME", "1")
	progs := hazardPrograms(t, dir)
	for _, h := range hazards {
		progs.run(t, dir, "qb", strings.Replace(h.mode, " 25000 30000", " 80000 2000000", 1))
	}
	for _, when := range []string{"after", "before", "amid"} {
		progs.run(t, dir, "qb", "fork cpg "+when)
	}

	// This difference proves that the runtime is unpatched.
	if out, err := host(t, dir, "env", "GODEBUG=inittrace=1", progs["hazards"], "pending"); err != nil || !strings.Contains(out, "init syscall") {
		t.Errorf("GODEBUG has no effect: %v\n%s", err, out)
	}
}
