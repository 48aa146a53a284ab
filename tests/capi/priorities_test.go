//go:build system

package capi

import (
	"strings"
	"testing"
)

// sbd and dlm_controld call the libraries at real-time priority, while the thread of the Go runtime
// has normal priority. The caller must never spin on a thread that it has preempted.
func TestMixedPrioritiesOnOneCPU(t *testing.T) {
	dir := needLibraries(t)
	out, err := host(t, dir, compile(t, dir, "onecpu"))
	if err == nil && strings.HasPrefix(out, "skip: ") {
		t.Skip(out)
	}
	if err != nil || out != "" {
		t.Errorf("%v\n%s", err, out)
	}
}
