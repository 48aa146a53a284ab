# Stand-ins for the programs that a namespace node lacks. Each accepts only the forms that the manual uses.
# NODES is a directory with a link to each node's /etc/corosync, and UNITS holds the systemd units.

systemctl() {
	[ "${!#}" = corosync ] && [ -e "$UNITS/corosync.service" ] || unsupported systemctl "$@"
	case ${*:1:$#-1} in
	start) corosync ;;
	stop) stop_daemon ;;
	restart) stop_daemon && corosync ;;
	*) unsupported systemctl "$@" ;;
	esac
}

stop_daemon() {
	[ -s /run/corosync.pid ] || return 0
	local pid
	pid=$(</run/corosync.pid)
	corosync-cfgtool -H --force || return
	while [ -e "/proc/$pid" ]; do sleep 0.05; done
}

# journalctl -u corosync -n LINES. The nodes have no journal.
journalctl() {
	[[ $* =~ ^-u\ corosync\ -n\ [0-9]+$ ]] || unsupported journalctl "$@"
}

# scp -p FILE... NODE:/etc/corosync/
scp() {
	local target=${!#}
	[ "$1" = -p ] && [ "${target#*:}" = /etc/corosync/ ] || unsupported scp "$@"
	cp "${@:1:$#-1}" "$NODES/${target%%:*}/"
}

# The shell is root in its namespaces already. DESTDIR keeps an installation away from the host.
sudo() {
	[ -n "${DESTDIR:-}" ] && [[ $* == *'make install' ]] || unsupported sudo "$@"
	"$@"
}

unsupported() {
	echo "no stand-in for: $*" >&2
	exit 1
}
