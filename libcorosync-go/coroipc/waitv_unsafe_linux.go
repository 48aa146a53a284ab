package coroipc

import (
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/ring"
)

// waitvMax is FUTEX_WAITV_MAX.
const waitvMax = 128

const (
	futex2Size32  = 2
	futex2Private = 128
	futexWaitOp   = 0
	futexWakeOp   = 1
	futexPrivate  = 128
)

// waitSlice bounds each wait, because a client can undo the post that is to wake it, and cut its file off.
const waitSlice = 2 * time.Second

// How long a wait may be where the kernel cannot wait for several words.
const (
	pollSlice   = time.Millisecond
	singleSlice = 100 * time.Millisecond
)

// waitv waits until one of several words changes (futex_waitv, Linux 5.16). The first is a word of this process at 0, the
// others are semaphores at 0.
type waitv struct {
	n     int
	words [waitvMax]futexWaiter
}

// futexWaiter is struct futex_waitv.
type futexWaiter struct {
	value   uint64
	address uint64
	flags   uint32
	_       uint32
}

// noWaitv remembers that the kernel does not have the call, or a filter of system calls does not know it.
var noWaitv atomic.Bool

// hasWaitv probes the call with an empty list, which a kernel that has it rejects as invalid.
func hasWaitv() bool {
	_, _, errno := unix.RawSyscall6(unix.SYS_FUTEX_WAITV, 0, 0, 0, 0, 0, 0)
	return errno == unix.EINVAL && !noWaitv.Load()
}

func (v *waitv) reset(own *atomic.Uint32, value uint32) {
	v.words[0] = futexWaiter{uint64(value), uint64(uintptr(unsafe.Pointer(own))), futex2Size32 | futex2Private, 0}
	v.n = 1
}

func (v *waitv) add(s ring.Sem) {
	if v.n == len(v.words) {
		return
	}
	v.words[v.n] = futexWaiter{0, uint64(uintptr(unsafe.Pointer(s.Futex()))), futex2Size32, 0}
	v.n++
}

// wait returns which one was woken, or -1 when all are to be looked at.
func (v *waitv) wait(timeout time.Duration) int {
	if noWaitv.Load() {
		v.poll()
		return -1
	}
	var now unix.Timespec
	unix.ClockGettime(unix.CLOCK_MONOTONIC, &now)
	end := time.Duration(now.Nano()) + timeout
	until := [2]int64{int64(end / time.Second), int64(end % time.Second)} // struct __kernel_timespec
	i, _, errno := unix.Syscall6(unix.SYS_FUTEX_WAITV, uintptr(unsafe.Pointer(&v.words)), uintptr(v.n), 0,
		uintptr(unsafe.Pointer(&until)), unix.CLOCK_MONOTONIC, 0)
	switch errno {
	case 0:
		return int(i)
	case unix.EAGAIN, unix.EINTR, unix.ETIMEDOUT:
	case unix.ENOSYS, unix.EPERM:
		noWaitv.Store(true)
	default:
		time.Sleep(pollSlice) // a member's memory has gone: the look will tell whose
	}
	return -1
}

// poll waits for a single semaphore, but not for long, because the own word may have changed. Of several it only waits until
// it is time to look again.
func (v *waitv) poll() {
	on, op, most := &v.words[0], uintptr(futexWaitOp|futexPrivate), pollSlice
	if v.n == 2 {
		on, op, most = &v.words[1], futexWaitOp, singleSlice
	}
	ts := unix.NsecToTimespec(int64(most))
	unix.Syscall6(unix.SYS_FUTEX, uintptr(on.address), op, uintptr(on.value), uintptr(unsafe.Pointer(&ts)), 0, 0)
}

// wakeWord wakes who waits on a word of this process.
func wakeWord(word *atomic.Uint32) {
	unix.RawSyscall6(unix.SYS_FUTEX, uintptr(unsafe.Pointer(word)), futexWakeOp|futexPrivate, 1, 0, 0, 0)
}
