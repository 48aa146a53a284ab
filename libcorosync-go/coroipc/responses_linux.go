package coroipc

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/ring"
	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

// responsePoller waits for the responses of many connections on one thread. A goroutine that waits in the kernel keeps its
// processor until the runtime notices, so more such calls than processors delay each other's requests.
type responsePoller struct {
	calls   atomic.Int32  // in wait
	changes atomic.Uint32 // wakes run
	words   waitv         // belongs to run

	mu                sync.Mutex // guards the rest
	parked            []parkedCall
	running, sleeping bool
}

// parkedCall is released only by run. So the kernel no longer waits on its semaphore when the caller uses or unmaps that.
type parkedCall struct {
	sem      ring.Sem
	stop     *atomic.Bool
	deadline time.Time
	result   chan error
}

var responses responsePoller

// wait is shm.Wait for at most livenessSlice.
func (p *responsePoller) wait(sem ring.Sem, stop *atomic.Bool) error {
	defer p.calls.Add(-1)
	if calls := int(p.calls.Add(1)); calls > 1 && calls > runtime.GOMAXPROCS(0) {
		if result := p.park(sem, stop); result != nil {
			return <-result
		}
	}
	return shm.Wait(sem, livenessSlice, stop)
}

// park returns nil if the kernel cannot wait for one more semaphore.
func (p *responsePoller) park(sem ring.Sem, stop *atomic.Bool) <-chan error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.parked) == groupMembers || noWaitv.Load() {
		return nil
	}
	sem.Register()
	call := parkedCall{sem, stop, time.Now().Add(livenessSlice), make(chan error, 1)}
	p.parked = append(p.parked, call)
	if p.wake(); !p.running {
		p.running = true
		go p.run()
	}
	return call.result
}

// interrupt makes the call that waits on sem check its stop flag.
func (p *responsePoller) interrupt(sem ring.Sem) {
	shm.Wake(sem)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wake() // run may be about to sleep
}

func (p *responsePoller) wake() {
	if p.sleeping {
		p.sleeping = false
		p.changes.Add(1)
		wakeWord(&p.changes)
	}
}

func (p *responsePoller) run() {
	for timeout, more := p.scan(); more; timeout, more = p.scan() {
		if timeout > 0 {
			p.words.wait(timeout)
		} else {
			runtime.Gosched() // the released calls need this processor
		}
	}
}

// scan releases the calls that have a result. If there are none, it prepares a wait and returns its timeout.
func (p *responsePoller) scan() (timeout time.Duration, more bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, before := time.Now(), len(p.parked)
	p.parked = slices.DeleteFunc(p.parked, func(c parkedCall) bool { return c.release(now) })
	p.running = before > 0
	if p.sleeping = p.running && len(p.parked) == before; !p.sleeping {
		return 0, p.running
	}
	p.words.reset(&p.changes, p.changes.Load())
	for _, c := range p.parked {
		p.words.add(c.sem)
	}
	return p.parked[0].deadline.Sub(now), true
}

func (c parkedCall) release(now time.Time) bool {
	var err error
	switch {
	case c.sem.Try():
	case c.stop.Load():
		err = unix.EINTR
	case !now.Before(c.deadline):
		err = unix.ETIMEDOUT
	default:
		return false
	}
	c.sem.Unregister()
	c.result <- err
	return true
}
