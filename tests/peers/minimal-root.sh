#!/bin/bash
# Runs a command on a copy of this tree in a minimal Debian: the required packages, gcc, libc6-dev, make and the host's Go.
# A development machine hides missing dependencies; this root exposes them.
#
#   minimal-root.sh root make demo     as root
#   minimal-root.sh user make test     as an ordinary user
#
# The script needs root, mmdebstrap, iproute2 and git on the host. The command gets a fresh copy of the system, with only
# a loopback interface. COROSYNC_MINIMAL_ROOT (default /var/cache/corosync-minimal-root) keeps the base system, the Go build
# cache and, in artifacts/, the logs of failed cluster tests. Remove that directory to start over.
set -euo pipefail

self=$(realpath "$0")
state=$(realpath -m "${COROSYNC_MINIMAL_ROOT:-/var/cache/corosync-minimal-root}")
user_id=1000

die() {
    echo "minimal-root.sh: $*" >&2
    exit 2
}

# bootstrap installs release $1 in $state/$1 from the host's apt sources, unless it is there already.
bootstrap() (
    base=$state/$1
    exec 9>"$state/lock"
    flock 9
    [ ! -d "$base" ] || exit 0
    sources=/etc/apt/sources.list.d/debian.sources
    [ -s $sources ] || sources=/etc/apt/sources.list
    [ -s $sources ] || die "no Debian sources in /etc/apt"
    echo "minimal-root.sh: installing Debian $1 in $base" >&2
    rm -rf --one-file-system "$base.new"
    unshare --mount mmdebstrap --quiet --variant=minbase --include=gcc,libc6-dev,make "$1" "$base.new" $sources
    chroot "$base.new" useradd --create-home --uid $user_id user
    echo minimal >"$base.new/etc/hostname"
    printf '127.0.0.1 localhost\n::1 localhost\n127.0.1.1 minimal\n' >"$base.new/etc/hosts"
    : >"$base.new/etc/resolv.conf"
    mv "$base.new" "$base"
)

# enter runs as process 1 of new namespaces. It uses pivot_root because the kernel denies user namespaces after chroot.
enter() {
    local root=$1 account=$2 home=/home/user path=/usr/local/go/bin:/usr/local/bin:/usr/bin:/bin
    shift 2
    if [ "$account" = root ]; then
        home=/root path=$path:/usr/local/sbin:/usr/sbin:/sbin
    fi
    ip link set lo up
    hostname minimal
    mount --bind "$root" "$root"
    mount --bind -o X-mount.mkdir,ro "$(go env GOROOT)" "$root/usr/local/go"
    # The host's downloads serve as a module proxy. The module cache itself starts empty in the account's home, and must
    # be writable: the go command also unpacks its validated cryptographic module there.
    mount --bind -o X-mount.mkdir,ro "$(go env GOMODCACHE)/cache/download" "$root/go/proxy"
    mount --bind -o X-mount.mkdir "$state/go-build" "$root/go/build"
    mount --bind -o X-mount.mkdir "$state/artifacts" "$root/artifacts"
    cd "$root"
    mount -t proc proc proc
    mount -t sysfs -o ro sysfs sys
    mount -t tmpfs -o mode=1777 tmpfs dev/shm
    mount -t devpts -o gid=5,mode=620,ptmxmode=666 devpts dev/pts
    pivot_root . mnt
    export PATH=$path
    umount --lazy /mnt
    cd /src
    # -count=1: a cached test result of one account must not stand in for the other.
    # No exec: this shell stays process 1 and reaps orphans.
    setpriv --reuid "$account" --regid "$account" --init-groups \
        env -i HOME=$home USER="$account" PATH="$path" GOCACHE=/go/build GOPROXY=file:///go/proxy GOTOOLCHAIN=local \
        GOFLAGS=-count=1 COROSYNC_TEST_ARTIFACTS=/artifacts "$@"
}

if [ "${1:-}" = --enter ] && [ $$ = 1 ]; then
    enter "${@:2}"
    exit
fi

[[ $# -ge 2 && $1 =~ ^(root|user)$ ]] || die "usage: minimal-root.sh root|user COMMAND [ARGUMENT...]"
[ "$(id -u)" = 0 ] || die "must be run as root"
for program in go git ip mmdebstrap; do
    command -v $program >/dev/null || die "$program is not installed"
done

cd "$(dirname "$self")/../.."
umask 022
go mod download
# Private, because the files of the ordinary user may have the id of a real account of the host.
[ -d "$state" ] || install -d -m 0700 "$state"
mkdir -p "$state/go-build" "$state/artifacts"
suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
bootstrap "$suite"

root=$(mktemp -d "$state/run.XXXXXX")
trap 'rm -rf --one-file-system "$root"' EXIT
cp -a --reflink=auto "$state/$suite/." "$root"
mkdir "$root/src"
git ls-files -z --cached --others --exclude-standard |
    tar --create --null --ignore-failed-read --files-from - | tar --extract --no-same-owner --directory "$root/src"
if [ "$1" = user ]; then
    chown -R $user_id:$user_id "$root/src" "$state/go-build" "$state/artifacts"
fi
COROSYNC_MINIMAL_ROOT=$state unshare --mount --net --uts --ipc --pid --kill-child "$self" --enter "$root" "$@"
