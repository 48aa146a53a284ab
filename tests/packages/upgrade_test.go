//go:build system

package packages

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// fetchUpgrade leaves a system of Debian 12 that knows the packages of Debian 13, and has those that an upgrade wants.
const fetchUpgrade = `sed -i s/bookworm/trixie/g /etc/apt/sources.list.d/*
apt-get -qq update
apt-get -qq full-upgrade -y --download-only`

// A node goes from Debian 12 to Debian 13 with our daemon. It is asked nothing, loses nothing that it would not lose with
// Debian's corosync, and runs its resource afterwards.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	s := start(t, "bookworm upgrade", "n1", nil)
	cluster(s, configuration(0))
	resource(s)
	online(s, "n1")
	removed := func() []string {
		var names []string
		for _, m := range regexp.MustCompile(`(?m)^Remv (\S+)`).FindAllStringSubmatch(s.run("apt-get -s full-upgrade"), -1) {
			names = append(names, m[1])
		}
		return names
	}
	old := removed()
	offer(s)
	swap(s, "apt-get install -y corosync", ours)
	online(s, "n1")
	conf := s.run("md5sum /etc/corosync/corosync.conf")
	for _, name := range removed() {
		if !slices.Contains(old, name) {
			t.Errorf("the upgrade would remove %s, which stays with Debian's corosync", name)
		}
	}

	out := s.run(terminal("apt-get full-upgrade -y"))
	if v := s.run("cat /etc/debian_version; corosync -v | head -1"); !strings.HasPrefix(v, "13") || !strings.Contains(v, "'"+ours) {
		t.Fatalf("not upgraded: %s\n%s", v, out)
	}
	for _, q := range []string{"[Y/n]", "(Y/I/N/O/D/Z)", "Configuring "} {
		if i := strings.Index(out, q); i >= 0 {
			t.Errorf("the upgrade asked:\n%s", out[max(0, i-500):min(len(out), i+500)])
		}
	}
	if now := s.run("md5sum /etc/corosync/corosync.conf"); now != conf {
		t.Error("the upgrade has changed the configuration")
	}
	if out, err := s.try("dpkg --audit && systemctl is-enabled corosync pacemaker && ! systemctl --failed --no-legend | grep ."); err != nil {
		t.Errorf("after the upgrade: %s", out)
	}
	online(s, "n1")
	s.run("systemctl restart corosync")
	online(s, "n1")
	// Debian's corosync of the new release can be had, with the libraries that have new names there.
	s.run("apt-get install -y --allow-downgrades corosync=" + distribution(s) + " && ! corosync -v | grep " + ours)
	online(s, "n1")
}
