# The first process of a system: mounts the layer $2 over the base $1, leaves the host's file system, and becomes
# systemd. $3 is the host name.
set -e
mount --make-rprivate /
mount -t overlay overlay -o "lowerdir=$1,upperdir=$2/up,workdir=$2/work" "$2/root"
cd "$2/root"
mount -t proc proc proc
# Pacemaker and sbd restart a machine that way.
for f in proc/sysrq-trigger proc/sys/kernel/sysrq; do [ ! -e $f ] || mount --bind /dev/null $f; done
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 none sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
for n in null zero full random urandom tty; do
    touch dev/$n
    mount --bind /dev/$n dev/$n
done
mkdir dev/pts dev/shm dev/mqueue
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
mount -t tmpfs -o mode=1777 tmpfs dev/shm
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=1777 tmpfs tmp
rm -f usr/sbin/policy-rc.d
# Periodic jobs would take the lock of apt, or fail in the middle of an upgrade.
ln -sf /dev/null etc/systemd/system/timers.target
echo "$3" >etc/hostname
hostname "$3"
ip link set lo up
mkdir -p oldroot
pivot_root . oldroot
cd /
umount -l oldroot
exec env -i container=corosync-test PATH=/usr/sbin:/usr/bin:/sbin:/bin /sbin/init
