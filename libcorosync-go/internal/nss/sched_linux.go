package nss

import "golang.org/x/sys/unix"

// dropRealTime gives a child the default scheduling policy, so that NSS modules do not compete with the daemon.
func dropRealTime(pid int) {
	_ = unix.SchedSetAttr(pid, &unix.SchedAttr{Policy: unix.SCHED_NORMAL}, 0) // the lookup works either way
}
