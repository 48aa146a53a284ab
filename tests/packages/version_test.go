//go:build system

package packages

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/version"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

// commitVersions prints the package versions of a line of commits whose times are equal or decrease.
const commitVersions = `(cd ../..; cp --parents packaging/version libcorosync-go/version/VERSION "$0"); cd "$0"
export GIT_CONFIG_GLOBAL=/dev/null; git init -q
commit() { git add .; GIT_COMMITTER_DATE="$1-01-01T00:00" git -c user.name=test -c user.email=test commit -qm "$1"; packaging/version package; }
commit 2020
for i in $(seq 10); do touch "$i"; packaging/version package; commit 2020; done
for number in 9.9.0 9.10.0; do echo $number >libcorosync-go/version/VERSION; commit 2019; done`

func TestEachCommitRanksHigher(t *testing.T) {
	harness.Require(t, "git", "dpkg")
	versions := append([]string{packageVersions[release.Third], packageVersions[release.Latest]},
		strings.Fields(harness.Run(t, "bash", "-ec", commitVersions, t.TempDir()))...)
	if len(versions) != 25 || versions[2] != version.Upstream()+"+gov"+version.Number()+"+1" {
		t.Fatal(versions)
	}
	_, noRPM := exec.LookPath("rpm")
	for i, later := range versions[1:] {
		harness.Run(t, "dpkg", "--compare-versions", versions[i], "lt", later)
		if noRPM == nil && harness.Run(t, "rpm", "-E", "%{lua:print(rpm.vercmp('"+versions[i]+"', '"+later+"'))}") != "-1\n" {
			t.Errorf("rpm does not rank %s above %s", later, versions[i])
		}
	}
}

func TestChangelogStartsWithThisRelease(t *testing.T) {
	_, first, _ := strings.Cut(harness.ReadFile(t, "../../CHANGELOG.md"), "\n## ")
	if !strings.HasPrefix(first, version.Number()+"\n") {
		t.Errorf("want %s, got %.20q", version.Number(), first)
	}
}
