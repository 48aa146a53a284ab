# Functions with which the deb and rpm packages authorize the exporter's user. The build copies this file into their
# scripts. It must contain no percent sign, which rpm would expand.

full_access=/etc/corosync/uidgid.d/corosync-exporter-full
read_only_access=/etc/corosync/uidgid.d/read-only/corosync-exporter

# access_key OPTION PREFIX [TYPE VALUE] applies corosync-cmapctl to the user's key. The files count only from the next start
# or reload, and a reload would also apply pending edits on all nodes.
access_key() {
	option=$1 key=$2.uid.$(id -u corosync-exporter)
	shift 2
	timeout 30 /usr/sbin/corosync-cmapctl "$option" "$key" "$@" 2>/dev/null || true
}

has_read_only_access() { timeout 30 /usr/sbin/corosync -v 2>/dev/null | grep -qw read_only; }

revoke_full_access() {
	rm -f "$full_access"
	access_key -d uidgid >/dev/null
}

revoke_access() {
	revoke_full_access
	access_key -d uidgid.read_only >/dev/null
}

# For a change of the daemon's package. It never grants full access.
follow_daemon() {
	[ -e "$read_only_access" ] || return 0
	if has_read_only_access; then
		access_key -s uidgid.read_only u8 1 >/dev/null
		revoke_full_access
		if access_key -g uidgid.config | grep -q '= 1$'; then
			echo "corosync-exporter: its user keeps full access to the cluster until you run: corosync-cfgtool -R" >&2
		fi
	elif ! grep -qs "uid: *corosync-exporter" /etc/corosync/uidgid.d/*; then
		echo "corosync-exporter: this corosync has no read-only access, and refuses the exporter." \
			"To grant it full access, reinstall corosync-exporter." >&2
	fi
}

# For an installation of the exporter, which must also work with the distribution's daemon.
grant_access() {
	if [ -e "$read_only_access" ] && ! has_read_only_access; then
		cat >"$full_access" <<TEXT
# The package corosync-exporter removes this file once the installed daemon has read-only access.
uidgid {
	uid: corosync-exporter
}
TEXT
		access_key -s uidgid u8 1 >/dev/null
		echo "corosync-exporter: this corosync has no read-only access, so $full_access grants full access." >&2
	fi
	follow_daemon
}

# For a downgrade to a release whose own file grants full access.
yield_to_earlier_release() {
	rm -f "$full_access"
	echo "corosync-exporter: the earlier release grants its user full access to the cluster." >&2
}
