package lck_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
	"github.com/corosync-go/corosync/tests/onenode"
)

func start(t *testing.T) (context.Context, *lck.Client) {
	t.Helper()
	c := lck.New()
	t.Cleanup(func() { c.Close() })
	return onenode.Context(t), c
}

func take(t *testing.T, ctx context.Context, c *lck.Client, name string, mode lck.Mode) *lck.Lock {
	t.Helper()
	l, err := c.Lock(ctx, name, mode)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// Goroutines of one program exclude each other too.
func TestGoroutines(t *testing.T) {
	ctx, c := start(t)
	var wg sync.WaitGroup
	n := 0
	for range 4 {
		wg.Go(func() {
			for range 20 {
				l, err := c.Lock(ctx, "n", lck.Exclusive)
				if err != nil {
					t.Error(err)
					return
				}
				n++ // the race detector looks here
				if err := l.Unlock(ctx); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if n != 80 {
		t.Errorf("%d", n)
	}
}

func TestModesAndCancel(t *testing.T) {
	ctx, c := start(t)
	a, b := take(t, ctx, c, "m", lck.Shared), take(t, ctx, c, "m", lck.Shared)
	short, cancel := context.WithCancel(ctx)
	go func() {
		<-a.Wanted()
		cancel()
	}()
	if _, err := c.Lock(short, "m", lck.Exclusive); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	for _, l := range []*lck.Lock{a, b} {
		if err := l.Unlock(ctx); err != nil {
			t.Error(err)
		}
	}
	// The wait that was given up holds nothing.
	l := take(t, ctx, c, "m", lck.Exclusive)
	c.Close()
	<-l.Lost()
	if err := l.Unlock(ctx); !errors.Is(err, lck.ErrLost) {
		t.Error(err)
	}
	if _, err := c.Lock(ctx, "m", lck.Shared); !errors.Is(err, cserr.BadHandle) {
		t.Error(err)
	}
}

// A name stays open for the next lock. There is a bound for that.
func TestManyNames(t *testing.T) {
	ctx, c := start(t)
	for i := range 100 {
		if err := take(t, ctx, c, fmt.Sprint("name ", i), lck.Exclusive).Unlock(ctx); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.Lock(ctx, strings.Repeat("n", 257), lck.Shared); !errors.Is(err, cserr.NameTooLong) {
		t.Error(err)
	}
}

func TestUnlockWithExpiredContext(t *testing.T) {
	ctx, c := start(t)
	first := take(t, ctx, c, "expired", lck.Exclusive)
	expired, cancel := context.WithCancel(ctx)
	cancel()
	if err := first.Unlock(expired); err != nil && !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	second := take(t, ctx, c, "expired", lck.Exclusive)
	if first.Valid() || !second.Valid() || second.Token() <= first.Token() {
		t.Errorf("valid: %v, %v; tokens: %d, %d", first.Valid(), second.Valid(), first.Token(), second.Token())
	}
	if err := first.Unlock(ctx); !errors.Is(err, cserr.NotExist) {
		t.Errorf("second Unlock: %v", err)
	}
}

// Contexts end at every stage of Lock. In the end the service has only the resources that the client keeps open for reuse.
func TestCancelledLocksLeakNothing(t *testing.T) {
	_, c := start(t)
	for i := range 600 {
		short, cancel := context.WithTimeout(t.Context(), time.Duration(i)*time.Microsecond/2)
		if l, err := c.Lock(short, fmt.Sprint("leak ", i), lck.Exclusive); err == nil {
			_ = l.Unlock(short)
		}
		cancel()
	}
	ctx := onenode.Context(t) // only now, because the time of the loop depends on the host's load
	service, err := component.Dial(ctx, "openais_lck", component.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer service.Close()
	for {
		list, err := service.Ask(ctx, nil)
		if err != nil {
			t.Fatalf("resources or locks remain: %v", err)
		}
		resources, locks := 0, uint64(0)
		for r := pack.Read(list); r.More(); resources++ {
			r.Bytes()
			for range 3 * r.Uint() {
				locks += 1 + r.Uint()
			}
		}
		if resources <= 64 && locks == 0 {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
}
