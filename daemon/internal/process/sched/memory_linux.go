package sched

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// ErrMemoryLimit reports that memory was not locked because RLIMIT_MEMLOCK applies. Under a limit,
// locking future mappings would make a later allocation fail, which is fatal in Go.
var ErrMemoryLimit = errors.New("RLIMIT_MEMLOCK cannot be lifted")

// LockMemory makes sure that no page fault of the process waits for a disk.
//
// The executable is read and locked completely. Anonymous and shared memory is locked on first
// use, which needs no I/O: the runtime and the IPC buffers map far more than they use.
func LockMemory() error {
	if err := unix.Setrlimit(unix.RLIMIT_MEMLOCK, &unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}); err != nil {
		return fmt.Errorf("%w: %w", ErrMemoryLimit, err)
	}
	return lockAll()
}

func lockAll() error {
	err := unix.Mlockall(unix.MCL_CURRENT | unix.MCL_FUTURE | unix.MCL_ONFAULT)
	if err == unix.EINVAL { // before Linux 4.4
		return unix.Mlockall(unix.MCL_CURRENT | unix.MCL_FUTURE)
	}
	if err != nil {
		return err
	}
	return lockFileMappings()
}

// lockFileMappings reads and locks the private file mappings: code, constants and initialized data.
func lockFileMappings() error {
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(maps)) {
		var start, end uintptr
		var mode, offset, device, inode string
		if _, err := fmt.Sscanf(line, "%x-%x %s %s %s %s", &start, &end, &mode, &offset, &device, &inode); err != nil {
			return fmt.Errorf("/proc/self/maps: %q: %w", line, err)
		}
		if inode == "0" || !strings.HasPrefix(mode, "r") || !strings.HasSuffix(mode, "p") {
			continue
		}
		if _, _, errno := unix.Syscall(unix.SYS_MLOCK, start, end-start, 0); errno != 0 {
			return errno
		}
	}
	return nil
}
