package coroipc

import (
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/shm"
)

const (
	// waitGroups bounds the threads that wait for posts.
	waitGroups = 16
	// sharedMembers is the size up to which groups grow before there are more of them than CPUs.
	sharedMembers = 32
	// groupMembers is the number of semaphores that the kernel takes in one call, less one for changes.
	groupMembers = waitvMax - 1
	// MaxConns is how many connections can be waited for.
	MaxConns = waitGroups * groupMembers
)

// waiter waits for the posts of one client. It shares the mapping of the control buffer with the connection. The one that is
// done last unmaps it.
type waiter struct {
	ctl     control
	ready   func() bool
	group   *waitGroup
	pending atomic.Bool // announced and not yet looked at
	held    atomic.Bool // events wait for room, so hints are of interest
	stop    atomic.Bool
	users   atomic.Int32 // of the mapping

	// The group's:
	registered bool // posts wake it
	broken     bool // the memory is
}

// waiters are the groups of a listener. A thread for each connection would be simpler. But clients decide how many there are,
// and the runtime ends a process that may have no more threads.
type waiters struct {
	mu     sync.Mutex
	groups []*waitGroup
}

// waitGroup is a goroutine that waits for some clients.
type waitGroup struct {
	all     *waiters
	members []*waiter     // guarded by all.mu
	live    int           // of them, that have not ended; guarded by all.mu
	changes atomic.Uint32 // of members; what the group waits on besides them
}

// add begins to wait for a client, in the smallest group.
func (a *waiters) add(w *waiter) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var g *waitGroup
	for _, o := range a.groups {
		if g == nil || o.live < g.live {
			g = o
		}
	}
	isNew := a.wantsGroup(g)
	if isNew {
		g = &waitGroup{all: a}
		a.groups = append(a.groups, g)
	}
	w.group = g
	g.members = append(g.members, w)
	g.live++
	if isNew {
		go g.run()
	} else {
		g.change()
	}
}

// wantsGroup decides between a new group and the smallest one. A thread that serves several busy clients is woken less often,
// but each of its waits takes longer. Without futex_waitv it would have to poll.
func (a *waiters) wantsGroup(smallest *waitGroup) bool {
	n := len(a.groups)
	return n < waitGroups && (n < runtime.NumCPU() || smallest.live >= sharedMembers || !hasWaitv())
}

// change makes the group look at its members. The caller holds all.mu.
func (g *waitGroup) change() {
	g.changes.Add(1)
	wakeWord(&g.changes)
	if noWaitv.Load() && len(g.members) > 0 {
		shm.Wake(g.members[0].ctl.work) // alone it is what the group waits on
	}
}

// current copies the members to list, without those that have ended. The last one to leave ends the group.
func (g *waitGroup) current(list []*waiter) []*waiter {
	a := g.all
	a.mu.Lock()
	defer a.mu.Unlock()
	g.members = slices.DeleteFunc(g.members, func(w *waiter) bool {
		if !w.stop.Load() {
			return false
		}
		w.release()
		return true
	})
	if len(g.members) == 0 {
		a.groups = slices.DeleteFunc(a.groups, func(o *waitGroup) bool { return o == g })
	}
	clear(list)
	return append(list[:0], g.members...)
}

func (g *waitGroup) run() {
	var list, whole []*waiter
	var on waitv
	for {
		changes := g.changes.Load()
		if list = g.current(list); len(list) == 0 {
			return
		}
		on.reset(&g.changes, changes)
		whole = whole[:0]
		for _, w := range list {
			if w.look(); !w.broken {
				on.add(w.ctl.work)
				whole = append(whole, w)
			}
		}
		// One that was woken is looked at alone. Anything else is a reason to look at all.
		for i := on.wait(waitSlice); i > 0; i = on.wait(waitSlice) {
			if whole[i-1].look(); whole[i-1].broken {
				break
			}
		}
	}
}

func (w *waiter) release() {
	if w.users.Add(-1) == 0 {
		shm.Unmap(w.ctl.mem)
	}
}

// look passes posts on if there is anything to do. If the memory is broken, whoever looks at it next finds that out and ends the
// connection.
func (w *waiter) look() {
	if !w.broken && w.posted() != nil {
		w.broken = true
		w.announce()
	}
}

func (w *waiter) posted() (err error) {
	defer protect(debug.SetPanicOnFault(true), &err, w.ctl.mem)
	if !w.registered {
		w.ctl.work.Register() // for as long as the connection lasts
		w.registered = true
	}
	// Any number of posts is one reason to look.
	if w.ctl.work.TakeAll() > 0 && !w.stop.Load() && (w.ctl.request.Value() > 0 || w.held.Load()) {
		w.announce()
	}
	return nil
}

// announce makes sure that ReadRequests will be called.
func (w *waiter) announce() {
	if w.pending.Swap(true) {
		return
	}
	for !w.ready() && !w.stop.Load() {
		time.Sleep(time.Millisecond)
	}
}

// end gives the connection's share of the control buffer back, and makes the group do so.
func (w *waiter) end() {
	defer w.release()
	w.stop.Store(true)
	if g := w.group; g != nil {
		g.all.mu.Lock()
		defer g.all.mu.Unlock()
		g.live--
		g.change()
	}
}
