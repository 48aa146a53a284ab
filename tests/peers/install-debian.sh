#!/bin/bash
# Installs what the tests talk to on Debian 12: the C daemon with its tools,
# client libraries and headers, Pacemaker, qdevice, and the programs that make
# networks. Nothing of it is started: corosync's package would otherwise run a
# one-node cluster on this machine.
#
#   install-debian.sh          everything for `make test-system`
#   install-debian.sh minimal  without Pacemaker and qdevice
#   install-debian.sh long     also what `make test-long` needs: RPM tools, QEMU, etcd
set -eu

if [ "$(id -u)" != 0 ]; then
    echo "install-debian.sh: needs root" >&2
    exit 1
fi

packages=(
    gcc libc6-dev make valgrind iproute2 nftables util-linux procps mandoc groff man-db
    corosync libcpg-dev libcmap-dev libcfg-dev libquorum-dev libvotequorum-dev
    libsam-dev libcorosync-common-dev libqb-dev libqb-tools dbus-daemon dbus-bin
    prometheus git libnss-systemd libnss-myhostname qemu-user spin augeas-tools iputils-ping
)
if [ "${1:-}" != minimal ]; then
    packages+=(
        pacemaker pacemaker-cli-utils resource-agents crmsh
        corosync-qdevice corosync-qnetd corosync-notifyd corosync-vqsim
        sbd dlm-controld fence-agents pcs logrotate
        mmdebstrap debhelper dpkg-dev apt-utils
        clang libclang-rt-dev pkg-config g++ python3 e2fsprogs chromium-headless-shell
        gcc-aarch64-linux-gnu libc6-dev-arm64-cross gcc-powerpc64le-linux-gnu libc6-dev-ppc64el-cross
        gcc-s390x-linux-gnu libc6-dev-s390x-cross
    )
fi
if [ "${1:-}" = long ]; then
    packages+=(lintian rpmlint rpm createrepo-c gnupg qemu-system-{x86,arm,ppc,misc} qemu-utils cpio kmod etcd-server)
fi

missing=()
for p in "${packages[@]}"; do
    [ "$(dpkg-query -W -f='${Status}' "$p" 2>/dev/null)" = "install ok installed" ] || missing+=("$p")
done
if [ ${#missing[@]} = 0 ]; then
    echo "all peers are installed"
    exit 0
fi

policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod 755 "$policy"
    trap 'rm -f "$policy"' EXIT
fi
export DEBIAN_FRONTEND=noninteractive
apt-get -o DPkg::Lock::Timeout=120 -qq update
apt-get -o DPkg::Lock::Timeout=120 -qq install -y --no-install-recommends "${missing[@]}" >/dev/null
echo "installed: ${missing[*]}"
