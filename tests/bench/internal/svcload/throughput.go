package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

// warmUp precedes the measurement. It also lets the processes on the other nodes start.
const warmUp = 500 * time.Millisecond

// connecting lets one client connect at a time. The released daemon can refuse a burst of connections to a service.
var connecting sync.Mutex

// dialer connects a client for the life of the process, and returns its operation.
type dialer func(ctx context.Context, key string) (operation func() error, err error)

// throughput counts acknowledged operations of closed-loop clients. The load continues for a while after the measurement, so that
// processes that started later measure under full load too.
func throughput(ctx context.Context, dial dialer) error {
	operations := make([]func() error, *clients)
	err := inParallel(func(i int) (err error) {
		connecting.Lock()
		defer connecting.Unlock()
		if operations[i], err = dial(ctx, fmt.Sprint(*prefix, i)); err != nil {
			return err
		}
		return operations[i]()
	})
	if err != nil {
		return err
	}
	var count atomic.Int64
	begin := time.Now().Add(warmUp)
	end := begin.Add(*length)
	err = inParallel(func(i int) error {
		for {
			if err := operations[i](); err != nil {
				return err
			}
			if now := time.Now(); now.After(end.Add(warmUp)) {
				return nil
			} else if now.After(begin) && now.Before(end) {
				count.Add(1)
			}
		}
	})
	if err == nil {
		fmt.Printf("rate=%f\n", float64(count.Load())/length.Seconds())
	}
	return err
}

func randomValue() []byte {
	value := make([]byte, *size)
	_, _ = rand.Read(value) // never fails
	return value
}

func openCheckpoint(ctx context.Context, name string, a ckpt.Attributes) (*ckpt.Checkpoint, error) {
	client, err := ckpt.Dial(ctx)
	if err != nil {
		return nil, err
	}
	a.Retention = ckpt.Forever
	return client.Create(ctx, name, a)
}

func checkpointWriter(ctx context.Context, key string) (func() error, error) {
	c, err := openCheckpoint(ctx, "load", ckpt.Attributes{})
	value := randomValue()
	return func() error {
		value[0]++
		return c.Write(ctx, key, value)
	}, err
}

func dialKV() (*component.Conn, error) {
	return component.Dial(context.Background(), "kv", component.Options{})
}

var sharedKV = sync.OnceValues(dialKV)

// kvWriter sets a key of the example component.
func kvWriter(ctx context.Context, key string) (func() error, error) {
	dial := dialKV
	if *shared {
		dial = sharedKV
	}
	c, err := dial()
	count := 0
	return func() error {
		count++
		_, err := c.Change(ctx, fmt.Appendf(nil, `["set",%q,"%0*d"]`, key, *size, count))
		return err
	}, err
}

func locker(ctx context.Context, key string) (func() error, error) {
	client := lck.New()
	return func() error {
		lock, err := client.Lock(ctx, key, lck.Exclusive)
		if err != nil {
			return err
		}
		return lock.Unlock(ctx)
	}, nil
}

const sharedLock = "shared"

func contender(ctx context.Context, _ string) (func() error, error) { return locker(ctx, sharedLock) }
