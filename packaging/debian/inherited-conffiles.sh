# corosync-go 3.1.7+go1 owned these files as conffiles, so purging its transitional successor would delete the
# cluster's configuration. dpkg forgets a conffile that is absent while the successor is unpacked. The successor's
# preinst therefore renames them, and the next script that runs renames them back.
inherited="corosync/corosync.conf default/corosync default/corosync-notifyd init.d/corosync logrotate.d/corosync
dbus-1/system.d/corosync-signals.conf"

# rename_inherited OLD-SUFFIX NEW-SUFFIX
rename_inherited() {
	for f in $inherited; do
		f=${DPKG_ROOT:-}/etc/$f
		[ ! -e "$f$1" ] || [ -e "$f$2" ] || mv "$f$1" "$f$2"
	done
}
hide_inherited() { rename_inherited "" .corosync-go.dpkg-bak; }
restore_inherited() { rename_inherited .corosync-go.dpkg-bak ""; }
