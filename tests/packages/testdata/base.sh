# Makes a base system in $1 of suite $2, with what an administrator's node has. Nothing of it is started. The package
# files stay: systems that run have no network, and install from there.
set -eu
base=$1 suite=$2
host=$(. /etc/os-release && echo "$VERSION_CODENAME")
for f in /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources; do [ ! -s $f ] || sources=$f; done
# The machine's own package sources, with the suite that is asked for.
sed "s/$host/$suite/g" "$sources" >"$base.${sources##*.}"
# The security archive still lists Debian 11, but no longer has all its files.
if [ "$suite" = bullseye ]; then
    [ "${sources##*.}" = list ] && separator='\n' || separator=
    awk -v RS="$separator" -v ORS='\n\n' '!/-security/' "$base.${sources##*.}" >"$base.filtered"
    mv "$base.filtered" "$base.${sources##*.}"
fi
mmdebstrap --quiet --variant=minbase --include=systemd,systemd-sysv,dbus,procps,iproute2,logrotate "$suite" "$base.new" "$base.${sources##*.}"
printf '#!/bin/sh\nexit 101\n' >"$base.new/usr/sbin/policy-rc.d"
chmod 755 "$base.new/usr/sbin/policy-rc.d"
cp /etc/resolv.conf "$base.new/etc/resolv.conf"
: >"$base.new/etc/machine-id"
echo 'Binary::apt::APT::Keep-Downloaded-Packages "true";' >"$base.new/etc/apt/apt.conf.d/99keep"
mount -t proc proc "$base.new/proc" # in a mount namespace of our own
chroot "$base.new" sh -ec 'apt-get -qq update
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends \
        corosync pacemaker pacemaker-cli-utils resource-agents libcpg4'
umount "$base.new/proc"
mv "$base.new" "$base"
