package harness

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// sharesPerCPU is above one because a cluster mostly waits for its timeouts.
const sharesPerCPU = 4

// admitted has the names of the running tests that hold a share.
var admitted sync.Map

// Admit waits for a share of the CPUs, which the test and its subtests hold until it ends. All test processes compete for the
// same shares, whatever -p and -parallel are; the timing tier has only one. A failure logs the command that repeats the test.
func Admit(t testing.TB) {
	t.Helper()
	Must(t, DependOnSources())
	for name := range admitted.Range {
		if strings.HasPrefix(t.Name()+"/", name.(string)+"/") {
			return
		}
	}
	dir, err := sharedDir()
	Must(t, err)
	release, err := takeShare(dir, Pick(Timing, sharesPerCPU*runtime.NumCPU(), 1))
	Must(t, err)
	admitted.Store(t.Name(), nil)
	t.Cleanup(func() {
		admitted.Delete(t.Name())
		release()
		if t.Failed() {
			t.Log("repeat with:", Command(Package, t.Name()))
		}
	})
}

func takeShare(dir string, shares int) (release func(), err error) {
	// Only the first in the queue looks for a share, or a test with many short cases would keep the others out.
	leave, err := lock(dir+"/queue", unix.LOCK_EX)
	if err != nil {
		return nil, err
	}
	defer leave()
	for ; ; time.Sleep(10 * time.Millisecond) {
		for i := range shares {
			if release, err = lock(fmt.Sprintf("%s/share-%d", dir, i), unix.LOCK_EX|unix.LOCK_NB); !errors.Is(err, unix.EWOULDBLOCK) {
				return release, err
			}
		}
	}
}
