package health

import (
	"errors"
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// shmPerClient is what one connection needs: three ring buffers of 1 MiB, and their headers.
const shmPerClient = 4 << 20

// examineStorage checks that the daemon can write where it must.
func examineStorage(system *config.System) (list []finding) {
	dir, problem := system.StateDir, ""
	// Whoever runs corosync -t may have fewer rights than the daemon.
	switch err := unix.Access(dir, unix.W_OK); {
	case errors.Is(err, unix.EROFS) || err != nil && unix.Geteuid() == 0:
		problem = "not writable (" + err.Error() + ")"
	case available(dir) == 0:
		problem = "full"
	}
	if problem != "" {
		list = append(list, finding{"state-dir", fmt.Sprintf("the state directory %s is %s", dir, problem),
			"The daemon does not start if it cannot store the ring id there, and loses its incident history.",
			"Make it writable and free some space, or set system.state_dir."})
	}
	if free := available(shm.Root); system.IPCType != "socket" && free < shmPerClient {
		list = append(list, finding{"shm-full", fmt.Sprintf("%s is full: less than %d MiB are free", shm.Root, shmPerClient>>20),
			"New clients, such as Pacemaker and the tools, cannot connect.",
			"Delete unused files there, enlarge it with mount -o remount,size=..., or set system.qb_ipc_type to socket."})
	}
	return list
}

// available returns the free bytes of a file system, or the maximum if it has no limit or cannot tell.
func available(path string) uint64 {
	var st unix.Statfs_t
	if unix.Statfs(path, &st) != nil || st.Blocks == 0 {
		return 1<<64 - 1
	}
	return st.Bfree * uint64(st.Bsize) //nolint:gosec // a block size is positive
}
