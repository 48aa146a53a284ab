package main

import (
	"os"
	"runtime"
	"runtime/debug"
)

const (
	// gcPercent keeps the heap small after a burst. The event loop hardly allocates, so collections
	// are rare even at this setting.
	gcPercent = 25

	// maxProcs is the same on every host. A goroutine that blocks in a system call keeps its slot
	// for up to 20 ms, so one CPU needs spare slots too. On a large host, the limit keeps the
	// garbage collector from occupying every CPU at real-time priority.
	maxProcs = 4
)

// tuneRuntime applies the daemon's defaults for GOGC and GOMAXPROCS, unless the environment sets
// them. It returns the GOGC value in effect.
func tuneRuntime() int {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(maxProcs)
	}
	fromEnvironment := debug.SetGCPercent(gcPercent)
	if os.Getenv("GOGC") == "" {
		return gcPercent
	}
	debug.SetGCPercent(fromEnvironment)
	return fromEnvironment
}
