package component

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
)

func residentBytes(t *testing.T) int {
	var size, pages int
	statm, err := os.ReadFile("/proc/self/statm")
	if err == nil {
		_, err = fmt.Sscan(string(statm), &size, &pages)
	}
	if err != nil {
		t.Fatal(err)
	}
	return pages * os.Getpagesize()
}

func TestBallastInReusedMemoryIsNotResident(t *testing.T) {
	if os.Getpagesize() > 8192 {
		t.Skip("skip: Go's heap is not aligned to pages of this size")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	defer debug.SetGCPercent(debug.SetGCPercent(25))
	defer func() { ballast = nil }()
	t.Setenv("COROSYNC_COMPONENT", "kv")
	tuneRuntime()
	ballast = nil
	runtime.GC()
	before := residentBytes(t)
	if tuneRuntime(); residentBytes(t)-before > len(ballast)/2 {
		t.Errorf("the resident memory has grown from %d to %d bytes", before, residentBytes(t))
	}
}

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
