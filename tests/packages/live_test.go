package packages

import "testing"

func TestUnpackOrder(t *testing.T) {
	long(t)
	s := runningNode(t)
	const daemon, plugin = " /srv/apt/pool/main/corosync_*.deb", " /srv/apt/pool/main/corosync-plugin_*.deb"
	for _, commands := range []string{
		"dpkg -i" + daemon + plugin,
		"dpkg -i" + plugin + daemon,
		"dpkg -i" + daemon + " && dpkg -i" + plugin,
		"dpkg -i" + plugin + " && dpkg -i" + daemon,
		"dpkg -i" + plugin,
	} {
		upgradeLive(s, commands)
	}
}

func TestPendingEdits(t *testing.T) {
	long(t)
	s := runningNode(t)
	const token = "corosync-cmapctl -g runtime.config.totem.token"
	s.run("sed -i 's/token: 1000/token: 4000/' /etc/corosync/corosync.conf")
	upgradeLive(s, "apt-get install -y --reinstall corosync corosync-plugin")
	expect(s, s.run(token), "= 1000\n")
	undisturbed(s, "systemctl reload corosync")
	expect(s, s.run(token), "= 4000\n")

	// A refused reload fails, changes nothing, and does not prevent a live upgrade.
	s.run("sed -i 's/token: 4000/token: 1/' /etc/corosync/corosync.conf")
	undisturbed(s, "! systemctl reload corosync")
	upgradeLive(s, "COROSYNC_SKIP_CHECK=1 apt-get install -y --reinstall corosync")
	expect(s, s.run(token), "= 4000\n")
}

// The README's example of a service, under the unit's sandbox.
func TestServiceFromHomeDirectory(t *testing.T) {
	long(t)
	s := runningNode(t)
	const kv, home = "libcorosync-go/component/example/kv", "/home/admin"
	s.put(home, buildGo(t, "kv", kv))
	s.put(home, buildGo(t, "kv-2", kv, "-ldflags=-X main.version=2"))
	out := s.run("set -e; cd " + home + `; chown -R nobody .; chmod 700 .
install -D kv /usr/lib/corosync/components/kv
corosync-cfgtool --load kv
./kv set colour blue
corosync-cfgtool --replace kv $PWD/kv-2
./kv get colour
corosync-cmapctl -g runtime.components.kv.version`)
	expect(s, out, "blue", "version (str) = 2")
}
