//go:build system

package packages

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/version"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/manual"
)

var builtRelease = flag.String("release", "", "absolute path of dist/release of an earlier, signed make release")

// prepareBare leaves a system without cluster software, but with the package files that our daemon depends on.
const prepareBare = `apt-get -qq purge -y --autoremove corosync pacemaker pacemaker-cli-utils resource-agents libcpg4
apt-get -qq install -y --download-only --no-install-recommends corosync`

// signingKey returns a GNUPGHOME with the key "test".
func signingKey(t *testing.T) string {
	t.Helper()
	harness.Require(t, "gpg", "gpg-agent")
	home := t.TempDir()
	t.Cleanup(func() { _ = exec.Command("gpgconf", "--homedir", home, "--kill", "gpg-agent").Run() })
	harness.Run(t, "gpg", "--homedir", home, "--batch", "--passphrase", "", "--quick-gen-key", "test", "rsa3072", "sign")
	return home
}

// buildRelease runs make release in a clone, and returns its result.
func buildRelease(t *testing.T, key string, environment ...string) string {
	t.Helper()
	harness.Require(t, "git")
	dir := t.TempDir()
	cmd := exec.Command("sh", "-ec", `git clone -q ../.. "$0"; make -s -C "$0" release`, dir)
	cmd.Env = append(append(os.Environ(), "GNUPGHOME="+key, "GPG_KEY=test"), environment...)
	if out, err := cmd.CombinedOutput(); err != nil && missingTool.Match(out) {
		t.Skip(string(out))
	} else if err != nil {
		t.Fatalf("%v: %s", err, out[max(0, len(out)-4000):])
	}
	return filepath.Join(dir, "dist/release")
}

// Systems without Go or a compiler run clusters from the files of a release, and check their signatures.
func TestReleaseFiles(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	base(t, "bookworm bare")
	dir := *builtRelease
	if dir == "" {
		dir = buildRelease(t, signingKey(t), "ARCH="+runtime.GOARCH)
	}
	harness.Run(t, "sh", "-ec", `cd "$0"; gpg --homedir "$1" --dearmor <corosync-go.asc >"$1/key"
gpgv --keyring "$1/key" SHA256SUMS.asc SHA256SUMS; sha256sum --check --quiet SHA256SUMS`, dir, t.TempDir())

	t.Run("apt", func(t *testing.T) {
		nodes, shell := bareNodes(t, dir+"/apt")
		for _, s := range nodes {
			s.run(offlineApt + `set -e; d=/srv/corosync/apt
echo "deb [signed-by=$d/corosync-go.asc] file:$d stable main" >/etc/apt/sources.list.d/corosync.list
apt-get update; apt-get install corosync; corosync-xmlproc --version; test -s /usr/share/augeas/lenses/corosync.aug`)
		}
		formCluster(t, nodes["node1"], shell)
	})
	t.Run("tarball", func(t *testing.T) {
		nodes, shell := bareNodes(t, dir+"/SHA256SUMS", fmt.Sprintf("%s/corosync-go-%s-linux-%s.tar.gz", dir, version.Number(), runtime.GOARCH))
		install, s := manual.Read(t, "../../docs/install.md"), nodes["node1"]
		install.Follow(t, shell, "From a tarball")
		formCluster(t, s, shell)
		install.Follow(t, shell, "From a tarball")
		expect(s, s.run("corosync-cfgtool --replace"), "done: process")
		expect(s, s.run("corosyncctl kv enable && corosyncctl kv put key stored && corosyncctl kv get key"), "stored")
	})
	t.Run("dnf", func(t *testing.T) {
		s := rpmSystem(t)
		s.put("/srv/signed", dir+"/dnf")
		s.run(dnfRepository("signed", "signed/dnf/main") + "dnf upgrade -y corosync " +
			"--setopt=signed.{gpgcheck=1,repo_gpgcheck=1,gpgkey=file:///srv/signed/dnf/corosync-go.asc}")
		expect(s, s.run("corosync -v; rpm -q gpg-pubkey"), "corosync-go "+version.Number())
	})
}

// bareNodes boots the three example nodes of the manual, with files in /srv/corosync.
func bareNodes(t *testing.T, files ...string) (map[string]*system, manual.Shell) {
	net, nodes := newNetwork(t), map[string]*system{}
	for id := 1; id <= 3; id++ {
		s := start(t, "bookworm bare", fmt.Sprint("node", id), net)
		s.put("/srv/corosync", files...)
		s.run(fmt.Sprintf("! command -v go cc gcc corosync && rm -rf /{etc,var/lib}/corosync && ip addr add 192.0.2.1%d/24 dev eth0", id))
		nodes[s.name] = s
	}
	return nodes, func(node, script string) (string, error) {
		return nodes[node].try(strings.ReplaceAll(script, "amd64", runtime.GOARCH))
	}
}

func formCluster(t *testing.T, first *system, shell manual.Shell) {
	manual.Read(t, "../../docs/getting-started.md").Follow(t, shell)
	expect(first, first.run("corosync-status --json"), `"`+version.Number()+" (")
}
