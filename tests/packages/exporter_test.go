//go:build system

package packages

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Commands that check the access of the exporter's user.
const (
	asExporter         = "runuser -u corosync-exporter -- corosync-cmapctl "
	exporterCanWrite   = asExporter + "-s test.key u8 1"
	exporterIsReadOnly = asExporter + "-g totem.version && ! " + exporterCanWrite
)

// One command, and a running daemon has metrics: the C daemon, then ours. The exporter runs as a user of its own, whom its unit
// forbids nearly everything.
func TestExporter(t *testing.T) {
	t.Parallel()
	s := start(t, "bookworm", "n1", nil)
	offer(s)
	cluster(s, configuration(0))
	if out := s.run("apt-mark hold corosync && apt-get install -y corosync-exporter && corosync -v"); !strings.Contains(out, "'"+theirs) {
		t.Fatalf("the distribution's corosync does not stay:\n%s", out)
	}
	metrics := func(want string) {
		t.Helper()
		s.await(want, 30*time.Second, func() bool {
			out, _ := s.try("exec 3<>/dev/tcp/127.0.0.1/10405; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3")
			return strings.Contains(out, "\n"+want+"\n")
		})
	}
	metrics(`corosync_node_member{node="n1"} 1`)
	s.run("systemctl stop corosync")
	metrics("corosync_up 0")
	s.run("apt-mark unhold corosync && apt-get install -y corosync && systemctl start corosync")
	metrics("corosync_quorate 1")
	s.run(exporterIsReadOnly)
	if out := s.run("ps -o user:20= -C corosync-exporter; systemctl show -P NRestarts corosync-exporter"); out != "corosync-exporter\n0\n" {
		t.Errorf("user and restarts: %s", out)
	}
	exposure := regexp.MustCompile(`([0-9.]+) \w+`).FindStringSubmatch(s.run("systemd-analyze --no-pager security corosync-exporter.service | grep Overall"))
	if v, err := strconv.ParseFloat(exposure[1], 64); err != nil || v > 2 {
		t.Errorf("systemd-analyze security: %s", exposure)
	}

	s.run("apt-get remove -y corosync-exporter && systemctl restart corosync && corosync-quorumtool")
	s.run("apt-get install -y corosync-exporter")
	metrics("corosync_up 1")
	s.run("apt-get purge -y corosync-exporter && ! grep -r exporter /etc/corosync/uidgid.d")
}
