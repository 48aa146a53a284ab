package component

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
)

func TestTuneRuntime(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	defer func() { ballast = nil }()
	t.Setenv("COROSYNC_COMPONENT", "")
	if tuneRuntime(); runtime.GOMAXPROCS(0) != 2 || ballast != nil {
		t.Error("a process that the daemon has not started is tuned")
	}
	t.Setenv("COROSYNC_COMPONENT", "kv")
	for _, percent := range []int{25, 100} {
		debug.SetGCPercent(percent)
		tuneRuntime()
		runtime.GC()
		heap := []metrics.Sample{{Name: "/gc/heap/goal:bytes"}, {Name: "/gc/heap/live:bytes"}}
		metrics.Read(heap)
		if growth := heap[0].Value.Uint64() - heap[1].Value.Uint64(); growth < minGrowth || runtime.GOMAXPROCS(0) != minProcessors {
			t.Errorf("GOGC=%d: the heap may grow by %d bytes, GOMAXPROCS is %d", percent, growth, runtime.GOMAXPROCS(0))
		}
	}
	debug.SetGCPercent(-1)
	if tuneRuntime(); len(ballast) != 0 {
		t.Errorf("%d bytes of ballast without a collector", len(ballast))
	}
}
