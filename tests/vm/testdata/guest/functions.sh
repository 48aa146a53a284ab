# Shell functions for the commands that tests run in a guest. Commands run with set -e.

declare -A disk=([gfs2]=/dev/vdb [ocfs2]=/dev/vdc [sbd]=/dev/vdd)

# retry COMMAND repeats a command until it succeeds. The host enforces the timeout.
retry() {
	until eval "$1" &>/dev/null; do
		sleep 2
	done
}

# background COMMAND... starts a workload. Its failure fails the test.
background() {
	{ "$@" || echo "$*: exit status $?"; } &>>/host/errors.log &
}

daemon_pid() {
	systemctl show --value --property MainPID corosync
}

# live_upgrade replaces the executable, as a package manager does, and then the running daemon.
live_upgrade() {
	cp /usr/sbin/corosync /usr/sbin/corosync.new
	sync /usr/sbin/corosync.new
	mv /usr/sbin/corosync.new /usr/sbin/corosync
	systemctl reload corosync
	[ "/proc/$(daemon_pid)/exe" -ef /usr/sbin/corosync ]
}

# stop_cleanly UNIT...
stop_cleanly() {
	systemctl stop "$@"
	for unit; do
		[ "$(systemctl show --value --property Result "$unit")" = success ]
	done
}

# override_unit SETTING... replaces the test's drop-in for corosync.service.
override_unit() {
	mkdir -p /run/systemd/system/corosync.service.d
	printf '%s\n' '[Service]' "$@" >/run/systemd/system/corosync.service.d/test.conf
	systemctl daemon-reload
}

# use_c_daemon restores Debian's daemon and its unit.
use_c_daemon() {
	cp /opt/debian/corosync /usr/sbin
	cp /opt/debian/corosync.service /lib/systemd/system
	systemctl daemon-reload
}

# enable_sbd WATCHDOG_SECONDS [DEVICE]
enable_sbd() {
	sed -i "s|^SBD_WATCHDOG_TIMEOUT=.*|SBD_WATCHDOG_TIMEOUT=$1${2:+\nSBD_DEVICE=$2}|" /etc/default/sbd
	echo PCMK_logfile=none >>/etc/default/pacemaker
	SYSTEMCTL_SKIP_SYSV=1 systemctl enable sbd
}

# start_pacemaker returns when the controller runs. The first command has the emulator translate the libraries beforehand.
start_pacemaker() {
	crm_verify --xml-text "$(cibadmin --empty)" || true
	systemctl start pacemaker
	grep -q 'controller successfully started' <(journalctl --boot --follow --lines=all -t pacemaker-controld)
}

# load_cib FILE
load_cib() {
	retry "crmadmin --dc_lookup --timeout 30s | grep 'node[123]'"
	cibadmin --replace --scope configuration --xml-file "$1"
}

load_filesystem_modules() {
	modprobe -a dlm gfs2 ocfs2_stack_user ocfs2
	echo pcmk >/sys/fs/ocfs2/cluster_stack
	udevadm settle
	mkdir -p /mnt/{gfs2,ocfs2}
}

make_filesystems() {
	mkfs.gfs2 -q -O -K -p lock_dlm -t vm:shared -j 3 -J 8 "${disk[gfs2]}"
	mkfs.ocfs2 -q -b 4K -N 3 -J size=8M --cluster-stack=pcmk --cluster-name=vm "${disk[ocfs2]}"
}

mount_filesystems() {
	mount -t gfs2 "${disk[gfs2]}" /mnt/gfs2
	mount -t ocfs2 "${disk[ocfs2]}" /mnt/ocfs2
}

# isolate SECONDS drops all outgoing packets, and leaves the link and the address up.
isolate() {
	tc qdisc add dev eth0 root pfifo limit 0
	sleep "$1"
	tc qdisc del dev eth0 root
}

# drop ingress|egress [SOURCE] drops IP packets until the next boot. ARP passes, or one-way loss would become a full cut.
# The action "trap" discards silently, as a network does. With "drop", the sender would get ENOBUFS.
drop() {
	tc qdisc replace dev eth0 clsact
	tc filter add dev eth0 "$1" protocol ip u32 match ip src "${2:-0.0.0.0/0}" action trap
}

# signal_daemon SIGNAL
signal_daemon() {
	systemctl kill --kill-whom=main --signal="$1" corosync || true
}

# signal_services SIGNAL signals the unit's processes that run built-in services.
signal_services() {
	for pid in $(</sys/fs/cgroup/system.slice/corosync.service/cgroup.procs); do
		if [[ $(readlink "/proc/$pid/exe") == */corosync-plugin ]]; then
			kill -"$1" "$pid" || true
		fi
	done
}
