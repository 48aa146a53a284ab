#!/bin/bash
# build-base.sh SUITE DIR
#
# Builds the cached part of the guest image: DIR/root (Debian with the cluster stack), DIR/kernel and
# DIR/initrd. Run it in a private mount namespace. Any change to this file invalidates the cache.
set -euo pipefail
suite=$1 dir=$2 root=$2/root

packages=(
	systemd systemd-sysv udev dbus kmod procps psmisc iproute2 busybox-static
	corosync dlm-controld gfs2-utils ocfs2-tools pacemaker pacemaker-cli-utils resource-agents sbd
)

# The kernel package is only unpacked: its installation would build Debian's initrd, which is slow
# to build and slow to run under emulation.
unpack_kernel() {
	apt-get -qq update
	apt-get -qq download "$(apt-cache depends linux-image-amd64 | grep -o 'linux-image-[0-9].*')"
	dpkg-deb --fsys-tarfile linux-image-*.deb | tar -x -C / --keep-directory-symlink
	rm linux-image-*.deb
	depmod "$(ls /lib/modules)"
}

# This initrd loads only the modules that the root file system needs.
build_initrd() {
	mkdir -p initrd/{dev,new}
	cd initrd
	cp /bin/busybox .
	echo '#!/busybox sh' >init
	modprobe -S "$(ls /lib/modules)" -a --show-depends crc32c_generic virtio_pci virtio_blk ext4 |
		awk '/^insmod/ && !seen[$2]++ { print $2 }' |
		while read -r module; do
			cp "$module" .
			echo "/busybox insmod /${module##*/} 2>&-" >>init
		done
	cat >>init <<-EOF
		/busybox mount -t devtmpfs dev /dev
		/busybox mount -t ext4 /dev/vda /new
		exec /busybox switch_root /new /sbin/init
	EOF
	chmod 755 init
	find . | busybox cpio -o -H newc >/boot/initrd
}

in_root() {
	chroot "$root" bash -euo pipefail -c "$(declare -f "$1"); cd /tmp; $1"
}

# A Debian host lends its package sources. Other hosts use mmdebstrap's default mirror.
. /etc/os-release
sources=()
for file in /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources; do
	if [ "$ID" = debian ] && grep -qs '^[^#]' "$file"; then
		sources=("$dir/apt.${file##*.}")
		sed "s/$VERSION_CODENAME/$suite/g" "$file" >"${sources[0]}"
	fi
done

mmdebstrap --variant=apt --architectures=amd64 --dpkgopt=force-unsafe-io \
	--dpkgopt='path-exclude=/usr/share/'{doc,locale}'/*' \
	--include="${packages[*]}" "$suite" "$root" "${sources[@]}"
mount --bind /dev "$root/dev"
mount -t proc proc "$root/proc"
cp /etc/resolv.conf "$root/etc/resolv.conf"
in_root unpack_kernel
in_root build_initrd
mv "$root"/boot/vmlinuz-* "$dir/kernel"
mv "$root/boot/initrd" "$dir/initrd"
rm -r "$root"/tmp/initrd "$root"/var/lib/apt/lists "$root"/var/cache/apt
