package sched

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Priority is a SCHED_RR priority, or Normal.
type Priority int32

// The priorities that the daemon and its child processes use.
const (
	Normal  Priority = 0 // SCHED_OTHER
	Lowest  Priority = 1
	Highest Priority = 99
)

// Current returns the priority of the process.
func Current() Priority {
	attr, err := unix.SchedGetAttr(0, 0)
	if err != nil {
		return Normal
	}
	return Priority(attr.Priority)
}

// Set gives all threads priority p. New threads and child processes inherit it. If the kernel
// refuses it for any thread, all return to the previous priority.
//
// Linux changes one thread at a time, so priorities differ for a moment. To pass that moment
// safely, the garbage collector is paused, and the calling thread is never below another one.
// syscall.AllThreadsSyscall does not qualify: it raises the caller and then spins on the others.
func Set(p Priority) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	previous := Current()
	err := setAll(p)
	if err != nil {
		_ = setAll(previous) // lowering needs no privilege
	}
	return err
}

// setAll repeats until it finds no new thread, because a thread that it has not reached yet can
// create another one.
func setAll(p Priority) error {
	var done []int
	for {
		tids, err := threads()
		if err != nil {
			return err
		}
		tids = slices.DeleteFunc(tids, func(tid int) bool { return slices.Contains(done, tid) })
		if len(tids) == 0 {
			return nil
		}
		done = append(done, tids...)
		if p < Current() {
			slices.Reverse(tids)
		}
		for _, tid := range tids {
			if errno := setThread(tid, p); errno != 0 && errno != unix.ESRCH {
				return errno
			}
		}
	}
}

// threads lists the threads of the process, the calling one first.
func threads() ([]int, error) {
	entries, err := os.ReadDir("/proc/self/task")
	if err != nil {
		return nil, fmt.Errorf("list threads: %w", err)
	}
	var tids []int
	for _, entry := range entries {
		if tid, err := strconv.Atoi(entry.Name()); err == nil {
			tids = append(tids, tid)
		}
	}
	self := slices.Index(tids, unix.Gettid())
	if self < 0 {
		return nil, fmt.Errorf("list threads: /proc belongs to another PID namespace")
	}
	tids[0], tids[self] = tids[self], tids[0]
	return tids, nil
}

// setThread makes a raw system call. It does not block, and the return from a regular one can spin
// on the runtime's monitor thread.
func setThread(tid int, p Priority) unix.Errno {
	policy := uintptr(unix.SCHED_RR)
	if p == Normal {
		policy = unix.SCHED_NORMAL
	}
	_, _, errno := unix.RawSyscall(unix.SYS_SCHED_SETSCHEDULER, uintptr(tid), policy, uintptr(unsafe.Pointer(&p)))
	return errno
}
