//go:build system

package interop

import (
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// The real clients work with the libraries that an unknown Go release or architecture gets.
func TestUnpatchedRuntime(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	needPacemaker(t)
	netns.Need(t, "crm_attribute", "crm_standby", "sbd", "setpriv", "corosync-quorumtool")
	reference, fallback := consumerSide{"g", ""}, consumerSide{"g", netns.BuildLibrariesWith(t, "RUNTIME=unpatched")}
	t.Run("pacemaker", func(t *testing.T) {
		t.Parallel()
		pacemakerScenario(t, 3, "g", fallback.libs)
	})
	t.Run("dlm_controld", func(t *testing.T) {
		t.Parallel()
		compareDLM(t, reference, fallback)
	})
	t.Run("sbd", func(t *testing.T) {
		t.Parallel()
		preload := compile(t, "testdata/watchdog/standin.c")
		if want, got := sbdScenario(t, reference, preload), sbdScenario(t, fallback, preload); got != want {
			t.Errorf("sbd did:\n%s\nwith Debian's libraries:\n%s", got, want)
		}
	})
}
