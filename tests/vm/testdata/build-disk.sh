#!/bin/bash
# build-disk.sh BASE DESTDIR VMLOAD DISK
#
# Builds the guests' root disk from the Debian tree BASE, the product in DESTDIR and the test tools.
# Doing this once on the host is much faster than doing it in each emulated guest.
set -euo pipefail
umask 022
base=$1 destdir=$2 vmload=$3 disk=$4
guest=$(dirname "$0")/guest
root=$base.$$
trap 'rm -rf "$root"' EXIT

# The tree is hard-linked to the cache: replace files, never write to existing ones.
cp -al "$base" "$root"
install -D -t "$root/opt/debian" "$root"/usr/sbin/corosync{,-cmapctl} "$root/lib/systemd/system/corosync.service"
cp -RP --remove-destination "$destdir"/. "$root"
install -t "$root/usr/local/bin" "$vmload" "$guest"/{agent,fence-by-host,rt-neighbour}
install -m 644 -t "$root/root" "$guest"/{functions.sh,cib*.xml}
install -m 644 -t "$root/etc/systemd/system" "$guest/agent.service"

# Debian's client libraries stay the default. A guest selects ours by switching the linker cache.
echo /usr/lib >"$root/etc/ld.so.conf.product"
chroot "$root" ldconfig -X -f /etc/ld.so.conf.product -C /etc/ld.so.cache.product

# The kernel command line sets each guest's identity. Tests that need sbd enable it.
rm -f "$root"/etc/{hostname,resolv.conf} "$root"/etc/systemd/system/*.requires/sbd.service
install -m 644 /dev/null "$root/etc/machine-id"
install -m 644 <(echo 127.0.0.1 localhost node{1..9}) "$root/etc/hosts"

# These units only slow down the boot.
for unit in timers.target ldconfig.service {dev-hugepages,dev-mqueue,sys-kernel-tracing}.mount \
	systemd-{udev-trigger,journal-flush,journal-catalog-update,sysusers,update-utmp}.service \
	systemd-{binfmt,random-seed,firstboot,machine-id-commit,remount-fs}.service \
	modprobe@{drm,fuse,loop,dm_mod,efi_pstore}.service; do
	ln -sf /dev/null "$root/etc/systemd/system/$unit"
done

mke2fs -q -F -t ext4 -d "$root" "$disk" 4G
