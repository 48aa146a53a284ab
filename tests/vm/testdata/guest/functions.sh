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
