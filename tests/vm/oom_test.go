//go:build vm

package vm

import "testing"

// oomFunctions precedes the scripts of TestOutOfMemory.
const oomFunctions = `
cgroup=/sys/fs/cgroup/system.slice/corosync.service
fencer_pid() { corosync-cmapctl -g runtime.components.corosync_fence.pid | sed 's/.* //'; }
await_fencer() { retry 'corosync-fence status | grep node2'; }
await_kill() { retry "dmesg | grep 'Killed process $1'"; }
await_systemd() { retry "journalctl INVOCATION_ID=$(</run/invocation) | grep 'killed by the OOM killer'"; }
# start_unit [SETTING]
start_unit() {
	override_unit "$@"
	systemctl restart corosync
	# systemd 252 remembers the previous cgroup's count of kills. It misses the next kill unless it rereads the count.
	systemctl daemon-reload
	systemctl show --value --property InvocationID corosync >/run/invocation
	retry 'corosync-quorumtool -e 1'
	await_fencer
	dmesg --clear
}
# oom_kill PID makes a process the preferred victim, and invokes the kernel's out-of-memory killer.
oom_kill() {
	echo 1000 >/proc/$1/oom_score_adj
	echo f >/proc/sysrq-trigger
	await_kill "$1 "
}
allow_megabytes() { echo $(($(<$cgroup/memory.current) + ($1 << 20))) >$cgroup/memory.max; }
# leak has the fencing service run an agent that exceeds the unit's memory limit.
leak() {
	allow_megabytes 64
	corosync-fence fence node2 &
	await_kill '.*(dd).*oom_score_adj:0'
}
# crowd fills the unit with processes that are smaller than the daemon. Each blocks on its pipe with a full buffer.
crowd() {
	allow_megabytes 8
	until dmesg | grep -q 'Killed process'; do
		(echo 0 >$cgroup/cgroup.procs && exec dd if=/dev/zero bs=4M) | sleep infinity &
		sleep 1
	done
}
`

// TestOutOfMemory has the kernel kill processes of corosync.service. Each control resets one setting of the unit to systemd's default.
func TestOutOfMemory(t *testing.T) {
	g := bootCluster(t, 1)[0]
	cluster{g}.configure(t, encryptedKnet, "service {\nname: corosync_fence\n}\n")
	// node2 never boots, so that it can be fenced.
	g.run(t, `sed -i '/^nodelist/a node {\nname: node2\nnodeid: 2\nring0_addr: 10.98.0.2\n}' /etc/corosync/corosync.conf`)
	g.write(t, "fence.conf", "startup_delay: 1s\ndevice {\nnode: node2\nagent: /usr/local/bin/fence-leak\n}\n")
	g.write(t, "fence-leak", "#!/bin/sh\nexec dd if=/dev/zero of=/dev/null bs=256M count=1\n")
	g.run(t, "install -m 600 /host/fence.conf /etc/corosync; install /host/fence-leak /usr/local/bin")

	for _, tc := range []struct{ name, override, fault, wantFailure string }{
		{"Component", "", "oom_kill $(fencer_pid)", ""},
		{"Agent", "", "leak", ""},
		{"SmallProcesses", "", "crowd; allow_megabytes 64", ""},
		{"PolicyNeedsNoRestart", "OOMPolicy=stop", "override_unit; oom_kill $(fencer_pid)", ""},
		{"Daemon", "", "oom_kill $(daemon_pid)", "signal"},
		{"ControlPolicy", "OOMPolicy=stop", "oom_kill $(fencer_pid)", "oom-kill"},
		{"ControlScore", "OOMScoreAdjust=0", "crowd", "signal"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g.run(t, oomFunctions+"start_unit "+tc.override)
			sameDaemon := cluster{g}.unchanged(t, "daemon_pid; systemctl is-active corosync")
			t.Log(g.run(t, oomFunctions+tc.fault+"; dmesg | grep 'Killed process'"))
			if tc.wantFailure != "" {
				g.awaitUnitFailure(t, tc.wantFailure)
				return
			}
			g.run(t, oomFunctions+"await_systemd")
			sameDaemon(cluster{g})
			g.run(t, oomFunctions+"await_fencer; stop_cleanly corosync")
		})
	}
}

// awaitUnitFailure waits until corosync.service has failed, and checks the reason that systemd gives.
func (g *guest) awaitUnitFailure(t *testing.T, want string) {
	t.Helper()
	if got := g.run(t, "retry 'systemctl is-failed corosync'; systemctl show --value --property Result corosync"); got != want {
		t.Fatalf("the unit's result is %q, want %q", got, want)
	}
}
