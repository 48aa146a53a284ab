# Functions shared by the maintainer scripts of the deb and rpm packages. The build copies this file into each
# script, because a downgrade removes installed files. It must contain no percent sign, which rpm would expand.

# is_local PID: the process runs in this root directory. A chroot can reach the host's daemon, and must leave it alone.
is_local() { [ -z "${DPKG_ROOT:-}" ] && [ "/proc/$1/root" -ef / ]; }

daemon_is_running() {
	is_local "$(systemctl show -p MainPID --value corosync.service 2>/dev/null)" ||
		is_local "$(cat /run/corosync.pid 2>/dev/null)"
}

# True only if the daemon itself responds that it has no live upgrade: upstream corosync, or corosync-go 3.1.7+go1.
# A timeout or any other error proves nothing.
daemon_needs_restart() {
	timeout 30 /usr/sbin/corosync-cmapctl -g runtime.replace.program 2>&1 | grep -q CS_ERR_NOT_EXIST
}

# Sets $options to the daemon's options, from the files that its unit reads, and $conf to the configuration file.
read_options() {
	for f in /etc/default/corosync /etc/sysconfig/corosync; do [ ! -r "$f" ] || command . "$f" || :; done
	options="${COROSYNC_OPTIONS:-} ${OPTIONS:-}"
	conf=/etc/corosync/corosync.conf
	while getopts :c:l: option $options; do [ "$option" != c ] || conf=$OPTARG; done
}

# keeps_cipher FILE [VERSION] fails if upstream 3.2 or later uses its default cipher for this file, and corosync-go another.
# The node would form a ring of its own. Upstream does so without a cipher, and for the long names. VERSION is that of a
# removed package, which counts as a standard build.
keeps_cipher() {
	case $(timeout 30 corosync -v 2>/dev/null || echo "version '${2:-}'") in
	*corosync-go* | *+go* | *"version '3."[01].*) return 0 ;;
	*"version '3."*" unencrypted"*) default=none ;;
	*"version '3."*) default=aes256 ;;
	*) return 0 ;;
	esac
	! grep -Eq '^[[:space:]]*secauth[[:space:]]*:[[:space:]]*on[[:space:]]*$' "$1" || default=aes256
	ignored='aes-(128|192)-cbc'
	[ $default != none ] || ignored='aes-(128|192|256)-cbc'
	if ! grep -Eq "^[[:space:]]*crypto_cipher[[:space:]]*:[[:space:]]*$ignored" "$1"; then
		if [ $default = none ] || grep -Eq '^[[:space:]]*(crypto_cipher|secauth)[[:space:]]*:' "$1"; then
			return 0
		fi
	fi
	cat >&2 <<TEXT
Upstream corosync uses its default cipher, $default, with this file. The new daemon would not, and could not join its cluster.
Set crypto_cipher to $default in the totem section of $1. That changes nothing for upstream's daemon.
TEXT
	return 1
}

# warn_of_cipher DAEMON is for a first installation, where nothing shows which release the other nodes run.
warn_of_cipher() {
	[ ! -e "$conf" ] || "$1" -t $options 2>&1 | sed -n '/pstream 3\.2/s/^/corosync: warning: /p' >&2
}

policy_forbids_reload() {
	[ -x /usr/sbin/policy-rc.d ] || return 1
	unit=corosync
	[ ! -d /run/systemd/system ] || unit=corosync.service
	! { /usr/sbin/policy-rc.d "$unit" reload || [ $? -ne 101 ]; }
}

# replace [SERVICE EXECUTABLE] upgrades the daemon or one service live. A failure is reported and does not fail the
# transaction. "systemctl reload" is no substitute: it would also apply pending edits of corosync.conf.
replace() {
	what="the daemon"
	[ $# -eq 0 ] || what="service $1"
	# Without a path the daemon uses that of its own executable, which may not be the packaged one.
	[ $# -ne 0 ] || set -- /usr/sbin/corosync
	if policy_forbids_reload; then
		reason="policy-rc.d forbids reloading corosync"
	elif reason=$(/usr/sbin/corosync-cfgtool --replace "$@" 2>&1); then
		echo "corosync: replaced $what without a restart"
		return 0
	fi
	cat >&2 <<TEXT
corosync: upgrade pending: the live upgrade did not complete:

$reason

The package is installed, and nothing was restarted. Check the node with corosync-status.
Remove the cause, then run: corosync-cfgtool --replace $*
Alternatively, move the resources off this node and restart corosync.
TEXT
}

# Sets $stale to the loaded services that run a corosync-plugin which is no longer installed.
find_stale_services() {
	stale=
	daemon_is_running || return 0
	if ! keys=$(timeout 30 /usr/sbin/corosync-cmapctl runtime. 2>&1); then
		cat >&2 <<TEXT
corosync: upgrade pending: cannot list the loaded services: $keys
When the daemon responds again, run: corosync-cfgtool --replace
TEXT
		return 0
	fi
	for service in $(component_keys 's/^\([^.]*\)\.pid (u32) = .*/\1/p'); do
		case $(readlink "$(executable_of "$service")") in
		*/corosync-plugin*' (deleted)') stale="$stale $service" ;;
		esac
	done
}

# For a downgrade to release 06049e7, whose daemon replaces services only by name. Only the listed built-in services
# keep their clients.
downgrade_services() {
	find_stale_services
	for service in $stale; do
		# A service whose upgrade was still pending needs no downgrade.
		! cmp -s "$(executable_of "$service")" /usr/sbin/corosync-plugin || continue
		program=$(component_keys "s/^$service\.program (str) = //p")
		case ${program##*/}:${service#openais_} in
		*.lcrso:*) ;;
		*:clm | *:ckpt | *:evt | *:lck | *:msg | *:tmr)
			replace "$service" "$program"
			continue
			;;
		esac
		cat >&2 <<TEXT
corosync: upgrade pending: replacing service $service would disconnect its clients and restart its applications.
To accept that, run: corosync-cfgtool --replace $service $program
TEXT
	done
}

executable_of() { echo "/proc/$(component_keys "s/^$1\.pid (u32) = //p")/exe"; }

component_keys() {
	sed -n -e 's/^runtime\.components\.//' -e "$1" <<TEXT
$keys
TEXT
}
