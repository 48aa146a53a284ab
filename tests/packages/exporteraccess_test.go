//go:build system

package packages

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

// The exporter's user becomes read-only with an upgrade, and never regains full access without a notice.
func TestExporterAccessAcrossReleases(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	version := packageVersions[release.Third]
	t.Run("apt", func(t *testing.T) {
		s := start(t, "bookworm", "n1", nil)
		offer(s)
		offerRelease(s, release.Third)
		cluster(s, configuration(0))
		exporterRoundTrip(s, "apt-get install -y --allow-downgrades ", "apt-get install -y ", "'=*"+version+"'")
	})
	t.Run("dnf", func(t *testing.T) {
		s := rpmSystem(t)
		s.put("/srv/earlier", releasePackages(t, release.Third)+"/dnf")
		s.run(dnfRepository("ours", "dnf/main") + dnfRepository("earlier", "earlier/dnf/main"))
		exporterRoundTrip(s, "dnf install -y ", "dnf upgrade -y ", "-"+version)
	})
}

func exporterRoundTrip(s *system, install, upgrade, earlier string) {
	s.run(install + "corosync" + earlier + " corosync-exporter" + earlier + " && systemctl restart corosync && " + exporterCanWrite)
	for _, step := range []struct{ command, notice, check string }{
		{upgrade + "corosync corosync-exporter", "until you run", "corosync-cfgtool -R && " + exporterIsReadOnly},
		{install + "corosync" + earlier, "refuses the exporter", "systemctl restart corosync && ! " + asExporter},
		{upgrade + "corosync", "without a restart", exporterIsReadOnly},
		{install + "corosync" + earlier + " corosync-exporter" + earlier, "grants its user full", "systemctl restart corosync && " + exporterCanWrite},
	} {
		if out := s.run(step.command + " 2>&1"); !strings.Contains(out, step.notice) {
			s.t.Errorf("%s does not print %q:\n%s", step.command, step.notice, out)
		}
		s.run(step.check)
	}
}
