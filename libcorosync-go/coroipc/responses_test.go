package coroipc

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/ring"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
	"github.com/corosync-go/corosync/tests/await"
)

func newResponseSem() ring.Sem {
	c, _ := newControl(make([]byte, controlBytes))
	c.init()
	return c.response
}

// Each call gets its own response, interruption and timeout: alone, on the shared thread, beyond its capacity, and on old kernels.
func TestConcurrentResponses(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	defer noWaitv.Store(false)
	for _, old := range []bool{false, true} {
		for _, calls := range []int{1, 20, 2 * waitvMax} {
			t.Run(fmt.Sprintf("%d calls, old kernel %v", calls, old), func(t *testing.T) {
				noWaitv.Store(old)
				var p responsePoller
				var all sync.WaitGroup
				for range calls {
					all.Go(func() { checkResponses(t, &p) })
				}
				all.Wait()
				await.Eventually(t, 10*time.Second, await.True("an idle poller exits", func() bool {
					p.mu.Lock()
					defer p.mu.Unlock()
					return !p.running
				}))
			})
		}
	}
}

func checkResponses(t *testing.T, p *responsePoller) {
	sem := newResponseSem()
	var stop atomic.Bool
	if err := p.wait(sem, &stop); !errors.Is(err, unix.ETIMEDOUT) {
		t.Errorf("without a response: %v", err)
	}
	expect := func(want error, event func()) {
		var sender sync.WaitGroup
		defer sender.Wait()
		sender.Go(event)
		err := p.wait(sem, &stop)
		for begin := time.Now(); errors.Is(err, unix.ETIMEDOUT) && time.Since(begin) < time.Minute; {
			err = p.wait(sem, &stop)
		}
		if !errors.Is(err, want) || sem.Value() != 0 {
			t.Errorf("got %v with %d responses left, want %v", err, sem.Value(), want)
		}
	}
	for range 20 {
		expect(nil, func() {
			if sem.Post() {
				shm.Wake(sem)
			}
		})
	}
	expect(unix.EINTR, func() { stop.Store(true); p.interrupt(sem) })
	if sem.Post() {
		t.Error("a call that has returned is still registered")
	}
}

// Without these two wake-ups, a response would be noticed only at the next timeout.
func TestParkedCallWakesPoller(t *testing.T) {
	if !hasWaitv() {
		t.Skip("skip: the kernel lacks futex_waitv")
	}
	p, sem := responsePoller{running: true, sleeping: true}, newResponseSem()
	if p.park(sem, new(atomic.Bool)) == nil || p.changes.Load() == 0 {
		t.Error("the sleeping poller does not learn of the call")
	}
	if !sem.Post() {
		t.Error("the server would not wake the poller")
	}
}
