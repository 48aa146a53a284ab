//go:build linux

package compare

import (
	"context"
	"fmt"
	"os"
	"time"
)

// watchLoad observes the machine until the returned function is called.
func (r *run) watchLoad() (stop func() load) {
	const tick = 100 * time.Millisecond
	ctx, cancel := context.WithCancel(r.T().Context())
	queue, pause := r.runQueue(), make(chan time.Duration, 1)
	go func() {
		var longest time.Duration
		for ctx.Err() == nil {
			before := time.Now()
			time.Sleep(tick)
			longest = max(longest, time.Since(before)-tick)
		}
		pause <- longest.Round(time.Millisecond)
	}()
	return func() load {
		cancel()
		return load{cpuWait: r.runQueue().meanWaitSince(queue), pause: <-pause}
	}
}

// runQueue is the scheduler's account of the clients, which sleep and wake as the daemons do.
type runQueue struct {
	waited time.Duration
	slices int64
}

func (r *run) runQueue() runQueue {
	var sum runQueue
	for _, client := range r.clients {
		var ran int64
		var q runQueue
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", client.PID())) // the client may have exited
		if _, err := fmt.Sscan(string(text), &ran, &q.waited, &q.slices); err == nil {
			sum.waited += q.waited
			sum.slices += q.slices
		}
	}
	return sum
}

func (q runQueue) meanWaitSince(earlier runQueue) time.Duration {
	if q.slices <= earlier.slices {
		return 0
	}
	return ((q.waited - earlier.waited) / time.Duration(q.slices-earlier.slices)).Round(100 * time.Microsecond)
}
