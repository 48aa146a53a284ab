package stwguard

import "time"

// Start bounds stalls to about limit until the process exits. It wakes an idle process once per limit.
func Start(limit time.Duration) {
	time.AfterFunc(limit, func() {}) // pending at once, before the goroutines below have run
	tick := time.Tick(limit)
	// A ticker is pending only while a goroutine is blocked on it, so one waits while the other is being woken.
	for range 2 {
		go func() {
			for {
				<-tick
			}
		}()
	}
}
