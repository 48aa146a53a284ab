package component

import (
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// minProcessors leaves room beside the threads that wait in the kernel for the daemon, the clients and the disk. The runtime
// takes long to notice that they wait, and runs no other goroutine in their place until then.
const minProcessors = 8

// raiseProcessors raises GOMAXPROCS in a process that the daemon has started. Real-time threads must not outnumber the
// CPUs; see docs/scheduling.md.
func raiseProcessors() {
	attr, err := unix.SchedGetAttr(0, 0)
	if err == nil && attr.Priority == 0 && os.Getenv("COROSYNC_COMPONENT") != "" && runtime.GOMAXPROCS(0) < minProcessors {
		runtime.GOMAXPROCS(minProcessors)
	}
}
