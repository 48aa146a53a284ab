package keeper

import (
	"os"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// wakeOn has the kernel continue this process, if it is stopped, when a socket receives data or is closed by its peer.
func wakeOn(socket int) error {
	flags, err := unix.FcntlInt(uintptr(socket), unix.F_GETFL, 0)
	for _, set := range [][2]int{{unix.F_SETSIG, int(unix.SIGCONT)}, {unix.F_SETOWN, os.Getpid()}, {unix.F_SETFL, flags | unix.O_ASYNC}} {
		if err == nil {
			_, err = unix.FcntlInt(uintptr(socket), set[0], set[1])
		}
	}
	return os.NewSyscallError("fcntl", err)
}

// alarm is a POSIX timer that continues this process if it is stopped.
type alarm int32

func newAlarm() (a alarm, err error) {
	event := struct { // struct sigevent; SIGEV_SIGNAL is 0
		_      uintptr
		signal int32
		_      [56]byte
	}{signal: int32(unix.SIGCONT)}
	_, _, errno := unix.Syscall(unix.SYS_TIMER_CREATE, unix.CLOCK_BOOTTIME, uintptr(unsafe.Pointer(&event)), uintptr(unsafe.Pointer(&a)))
	if errno != 0 {
		return 0, os.NewSyscallError("timer_create", errno)
	}
	return a, nil
}

// set has the alarm fire at a value of hostio.LeaseNow, and repeatedly from then on. It reports whether it has succeeded.
func (a alarm) set(at time.Duration) bool {
	spec := unix.ItimerSpec{Value: unix.NsecToTimespec(int64(at)), Interval: unix.NsecToTimespec(int64(maxRound))}
	_, _, errno := unix.Syscall6(unix.SYS_TIMER_SETTIME, uintptr(a), unix.TIMER_ABSTIME, uintptr(unsafe.Pointer(&spec)), 0, 0, 0)
	return errno == 0
}
