//go:build system

package packages

import (
	"strings"
	"testing"
)

// sandbox runs what the daemon and its components need in place of the daemon, under the installed unit.
func sandbox(t *testing.T, s *system) {
	s.run("systemd-run -q -u root-client sleep 600 && systemd-run -q -u user-client --uid=nobody sleep 600 && echo key >/root/authkey")
	pid := func(unit string) string { return strings.TrimSpace(s.run("systemctl show -P MainPID " + unit)) }
	s.run(`mkdir -p /run/systemd/system/corosync.service.d && cat >/run/systemd/system/corosync.service.d/probe.conf <<'END'
[Service]
Type=oneshot
ExecStartPre=/usr/bin/touch /etc/outside-the-sandbox
ExecStart=
ExecStart=/bin/sh /srv/probe
ExecStop=
END
systemctl daemon-reload`)
	defer s.run("rm -r /run/systemd/system/corosync.service.d && systemctl daemon-reload")
	for what, probe := range map[string]string{
		"allow SELinux transitions":        "grep -q '^NoNewPrivs:.0' /proc/self/status",
		"read the maps of a root client":   "head -c 1 /proc/" + pid("root-client") + "/maps",
		"signal a process of another user": "kill -0 " + pid("user-client"),
		"reopen a mapped file":             `set -- /proc/$$/map_files/*; head -c 1 "$1"`,
		"read a key in a home directory":   "cat /root/authkey",
		"run a JIT compiler":               "python3 -c 'import mmap; mmap.mmap(-1, 4096, prot=7)'",
		"survive an unlisted system call":  "LC_ALL=C chroot / true 2>&1 | grep 'Function not implemented'",
		"replace the configuration":        "cd /etc/corosync && touch probe.next && mv probe.next probe && rm probe",
		"protect /etc and /root":           "! touch /etc/probe && ! touch /root/probe",
	} {
		s.run("cat >/srv/probe <<'END'\n" + probe + "\nEND")
		if out, err := s.try("systemctl reset-failed; systemctl start corosync"); err != nil {
			t.Errorf("the unit does not %s: %s\n%s", what, probe, out)
		}
	}
}
