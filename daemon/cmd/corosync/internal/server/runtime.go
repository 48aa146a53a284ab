package server

import (
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/process/sched"
)

const (
	// gcPercent keeps the heap small after a burst. The event loop hardly allocates, so collections
	// are rare even at this setting, and buffers without pointers make them short.
	gcPercent = 10

	// maxProcs keeps the garbage collector from occupying every CPU of a large host at real-time
	// priority. It only ever lowers GOMAXPROCS: with more running threads than CPUs, one that
	// busy-waits for another does so for a whole SCHED_RR time slice of 100 ms.
	maxProcs = sched.MaxProcs

	// MaxRuntimeStall is well below the usual token timeouts. A lower value costs more idle wake-ups; see package stwguard.
	MaxRuntimeStall = 250 * time.Millisecond
)

// tuneRuntime applies the daemon's defaults for GOGC and GOMAXPROCS, unless the environment sets
// them. It returns the GOGC value in effect.
func tuneRuntime() int {
	sched.YieldAfterCollections()
	if os.Getenv("GOMAXPROCS") == "" && runtime.GOMAXPROCS(0) > maxProcs {
		runtime.GOMAXPROCS(maxProcs)
	}
	fromEnvironment := debug.SetGCPercent(gcPercent)
	if os.Getenv("GOGC") == "" {
		return gcPercent
	}
	debug.SetGCPercent(fromEnvironment)
	return fromEnvironment
}
