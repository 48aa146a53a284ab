package loop

import (
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// sysEpollPwait2 has this number on every architecture (Linux 5.11).
const sysEpollPwait2 = 441

// timespec64 is the kernel's struct timespec with 64-bit seconds, which this call takes on every architecture.
type timespec64 struct{ sec, nsec int64 }

// pollNow returns the events that an epoll set has ready. It cannot block, and as a raw call it does not wake the runtime's
// monitor thread.
func pollNow(fd int, events []unix.EpollEvent) (int, error) {
	n, _, errno := unix.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(fd), uintptr(unsafe.Pointer(&events[0])), uintptr(len(events)), 0, 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

// pwait2 waits up to d, or without a limit if d is negative. The call blocks, so it must not be a raw one: the
// runtime would count the loop as running, and neither poll the network nor run timers in its place.
func (p *poller) pwait2(d time.Duration) (int, error) {
	var ts *timespec64
	if d >= 0 {
		ts = &timespec64{int64(d / time.Second), int64(d % time.Second)}
	}
	n, _, errno := unix.Syscall6(sysEpollPwait2, uintptr(p.fd), uintptr(unsafe.Pointer(&p.events[0])),
		uintptr(len(p.events)), uintptr(unsafe.Pointer(ts)), 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}
