//go:build system

package packages

import (
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// TestOptionalServices uses a service in C, libcman and the fencing service with nothing but the debs, under the unit's sandbox.
func TestOptionalServices(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	s := start(t, "bookworm services", "n1", nil)
	offer(s)
	stopCluster(s)
	s.run("sed -i 's/ main$/ main libraries/' /etc/apt/sources.list.d/ours.list")
	update(s, "ours.list")
	s.run("apt-get install -y corosync corosync-plugin corosync-plugin-dev libcman-dev")

	// Node 2 is configured, and never starts. Without a delay, node 1 does not wait for its turn, which depends on the time of day.
	conf := strings.NewReplacer(
		"corosync_votequorum\n", "corosync_votequorum\ntwo_node: 1\nwait_for_all: 0\n",
		"nodelist {\n", "service {\nname: corosync_fence\n}\nnodelist {\nnode {\nring0_addr: 192.0.2.2\nname: n2\nnodeid: 2\n}\n",
		"127.0.0.1", "192.0.2.1",
	).Replace(configuration(0))
	s.run("ip address add 192.0.2.1/32 dev lo; cat >/etc/corosync/corosync.conf <<'END'\n" + conf + "END\n" + key + `umask 077
cat >/etc/corosync/fence.conf <<'END'
action: off
startup_delay: 0s
delay: 0s
device {
	node: n2
	agent: fence_dummy
	options {
		status_file: /run/n2.power
	}
}
END
printf on >/run/n2.power; systemctl restart corosync`)

	s.run("corosync-fence --timeout 60s fence n2")
	expect(s, s.run("cat /run/n2.power; corosync-fence status"), "off", "fenced")

	expect(s, s.run(`set -e; cp -r /usr/share/doc/corosync-plugin-dev/examples /srv/example; cd /srv/example; make -s
install -D -t /usr/libexec/lcrso service_counter.lcrso; corosync-cfgtool --load example_counter
./counter add 5; ./counter add 37`), "42\n")
	s.await("message of the plug-in in the journal", 10*time.Second, func() bool {
		return strings.Contains(s.run("journalctl --no-pager -u corosync"), "service example_counter: synchronized at 0")
	})

	s.run(`set -e; cd /srv; cat >nodes.c <<'END'
#include <stddef.h>
#include <libcman.h>
int main(void) { return cman_get_node_count(cman_init(NULL)) != 2; }
END
gcc -o nodes nodes.c $(pkg-config --cflags --libs libcman); ./nodes`)
}
