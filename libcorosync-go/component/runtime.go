package component

import (
	"os"
	"runtime"
	"runtime/metrics"

	"golang.org/x/sys/unix"
)

const (
	// minProcessors leaves room beside the threads that wait in the kernel for the daemon, the clients and the disk. The
	// runtime takes long to notice that they wait, and runs no other goroutine in their place until then.
	minProcessors = 8
	// minGrowth is how much the heap may grow between collections, however small the state is.
	minGrowth = 16 << 20
)

// ballast is never used, so it takes no memory. But it counts as live heap, which paces the collector.
var ballast []byte

// tuneRuntime applies the two minimums in a process that the daemon has started.
func tuneRuntime() {
	if os.Getenv("COROSYNC_COMPONENT") == "" {
		return
	}
	// Real-time threads must not outnumber the CPUs; see ARCHITECTURE.md.
	if attr, err := unix.SchedGetAttr(0, 0); err == nil && attr.Priority == 0 && runtime.GOMAXPROCS(0) < minProcessors {
		runtime.GOMAXPROCS(minProcessors)
	}
	percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(percent)
	const wholePages = 1 << 20
	ballast = make([]byte, (minGrowth*100/max(percent[0].Value.Uint64(), 25))&^(wholePages-1))
	// The runtime has written zeros to all of it if it reuses a part. A failure only costs memory.
	_ = unix.Madvise(ballast, unix.MADV_DONTNEED)
}
