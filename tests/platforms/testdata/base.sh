#!/bin/bash
# base.sh SUITE ARCH DIR: writes DIR/kernel and DIR/initrd, a Debian of that architecture with the C daemon, its tools and
# its libraries. Packages are only unpacked, so no foreign program runs on the host.
set -euo pipefail
suite=$1 arch=$2 dir=$3
root=$dir/root
# The host's own package sources, without their updates, which lack some architectures.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
case $arch in
ppc64el) flavour=powerpc64le ;;
*) flavour=$arch ;;
esac
mmdebstrap --quiet --variant=extract --architectures="$arch" --aptopt='APT::Sandbox::User "root"' \
    --include="busybox,libc-bin,libgcc-s1,corosync,libsam4,linux-image-$flavour" "$suite" "$root" "deb $mirror $suite main"

mv "$root"/boot/vmlinu[xz]-* "$dir/kernel"
version=$(basename "$root"/lib/modules/*)
depmod -b "$root" "$version"
mkdir "$root/modules"
for name in virtio_pci virtio_ccw virtio_net virtio_rng softdog veth 9pnet_virtio 9p; do
    modprobe -q -d "$root" -S "$version" --show-depends "$name" || true
done | awk '$1 == "insmod" && !seen[$2]++ { printf "%s %02d\n", $2, n++ }' | while read -r file order; do
    cp "$file" "$root/modules/$order.ko"
done

rm -rf "$root"/{boot,lib/modules,lib/udev,lib/systemd,usr/share,usr/lib/linux-image-*,usr/lib/*/gconv,usr/lib/*/perl-base,var/cache,var/lib/apt}
mkdir -p "$root"/{proc,sys,dev,run,tmp,var/lib/corosync}
(cd "$root" && find . | cpio --quiet -o -H newc) >"$dir/initrd"
rm -rf "$root"
