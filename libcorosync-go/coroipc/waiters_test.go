package coroipc

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/shm"
	"github.com/corosync-go/corosync/tests/await"
)

// TestWaiters: the posts of more clients than there are groups arrive, on kernels that can wait for several and others.
func TestWaiters(t *testing.T) {
	for name, old := range map[string]bool{"futex_waitv": false, "before 5.16": true} {
		for _, clients := range []int{1, waitGroups, 5 * waitGroups} {
			t.Run(name, func(t *testing.T) {
				noWaitv.Store(old)
				defer noWaitv.Store(false)
				var all waiters
				list := make([]*waiter, clients)
				seen := make([]atomic.Int32, clients)
				for i := range list {
					c, ok := newControl(make([]byte, controlBytes))
					if !ok {
						t.Fatal("control")
					}
					c.init()
					w := &waiter{ctl: c, ready: func() bool { seen[i].Add(1); return true }}
					w.users.Store(3) // nobody unmaps what is not mapped
					list[i] = w
					all.add(w)
				}
				most := min(clients, waitGroups)
				if hasWaitv() {
					most = min(most, max(runtime.NumCPU(), (clients+sharedMembers-1)/sharedMembers))
				}
				if all.count() != most {
					t.Errorf("%d clients have %d threads, want %d", clients, all.count(), most)
				}
				for round := range int32(20) {
					for i, w := range list {
						w.pending.Store(false)
						w.ctl.request.Post()
						if w.ctl.work.Post() {
							shm.Wake(w.ctl.work)
						}
						for start := time.Now(); seen[i].Load() != round+1; time.Sleep(10 * time.Microsecond) {
							if time.Since(start) > 10*time.Second {
								t.Fatalf("client %d has posted for nothing, round %d", i, round)
							}
						}
						w.ctl.request.TakeAll()
					}
				}
				for _, w := range list {
					w.end()
				}
				await.Eventually(t, 10*time.Second, await.True("groups without members end", func() bool { return all.count() == 0 }))
			})
		}
	}
}

func (a *waiters) count() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.groups)
}
