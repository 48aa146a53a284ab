package sched

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var garbage []byte

// collect allocates like a lightly loaded daemon, until the runtime has made n collections.
func collect(n uint32) {
	for stats := new(runtime.MemStats); stats.NumGC < n; runtime.ReadMemStats(stats) {
		for range 10 {
			garbage = make([]byte, 256<<10)
			time.Sleep(time.Millisecond)
		}
	}
}

// One CPU stands in for a host whose other CPUs run real-time threads. The test counts CPU time, which other load does not add to.
func TestSweeperDoesNotSpin(t *testing.T) {
	const collections, slice, childEnv = 50, 100 * time.Millisecond, "SCHED_TEST_SWEEPER"
	if os.Getenv(childEnv) != "" {
		YieldAfterCollections()
		collect(collections)
		return
	}
	if out, err := exec.Command("chrt", "-r", "1", "true").CombinedOutput(); err != nil {
		t.Skipf("skip: no real-time priority: %v: %s", err, out)
	}
	var allowed unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil {
		t.Fatal(err)
	}
	cpu := 0
	for !allowed.IsSet(cpu) {
		cpu++
	}
	child := exec.Command("taskset", "-c", strconv.Itoa(cpu), "chrt", "-r", "1", os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), childEnv+"=1", "GOGC=10", fmt.Sprint("GOMAXPROCS=", MaxProcs))
	if out, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if each := (child.ProcessState.UserTime() + child.ProcessState.SystemTime()) / collections; each > slice/2 {
		t.Errorf("a collection takes %v of CPU time", each)
	}
}
