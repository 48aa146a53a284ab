package ctxsync

import (
	"context"
	"sync"
)

// Mutex is a mutual exclusion lock that serves its waiters in order. The zero value is unlocked.
type Mutex struct {
	once sync.Once
	slot chan struct{} // full while locked
}

func (m *Mutex) init() { m.once.Do(func() { m.slot = make(chan struct{}, 1) }) }

// Lock locks m.
func (m *Mutex) Lock() {
	m.init()
	m.slot <- struct{}{}
}

// LockContext locks m, or returns the error of ctx if that ends while it waits. An unlocked mutex is locked even if ctx has ended.
func (m *Mutex) LockContext(ctx context.Context) error {
	m.init()
	select {
	case m.slot <- struct{}{}:
		return nil
	default:
	}
	select {
	case m.slot <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Unlock unlocks m, which any goroutine may have locked.
func (m *Mutex) Unlock() { <-m.slot }
