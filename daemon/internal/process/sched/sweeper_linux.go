package sched

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// MaxProcs is the highest GOMAXPROCS for which [YieldAfterCollections] works. While one of the
// runtime's processors is idle, the sweeper does not give way to other goroutines.
const MaxProcs = 2

// YieldAfterCollections keeps the runtime's background sweeper from using up a real-time slice.
//
// The sweeper busy-waits for the thread that ends a garbage collection. If real-time threads occupy
// the other CPUs, that thread can be queued behind it for 100 ms. The waiting sweeper does run
// finalizers, so one can yield the CPU on its behalf. runtime.AddCleanup would wait for the sweep to end.
func YieldAfterCollections() { runtime.SetFinalizer(new(sentinel), yield) }

// sentinel has a pointer, so that the runtime does not combine it with other small objects.
type sentinel struct{ _ *byte }

func yield(s *sentinel) {
	runtime.SetFinalizer(s, yield)
	if runtime.GOMAXPROCS(0) > 1 && Current() != Normal {
		// A regular system call would let another thread continue the busy-wait.
		_, _, _ = unix.RawSyscall(unix.SYS_SCHED_YIELD, 0, 0, 0)
	}
}
