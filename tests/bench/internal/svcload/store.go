package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"iter"
	"sync"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// This file has the modes of the key-value service. It is left out of builds with a release that lacks the service.

var keyCount = flag.Int("keys", 100_000, "number of keys to write or to list")

func init() {
	loads["put"], loads["get"], loads["watch"] = storeWriter, storeReader, storeWatcher
	tasks["fill-keys"], tasks["list-keys"] = fillKeys, listKeys
}

var sharedStore = sync.OnceValues(func() (*kv.Client, error) { return kv.Dial(context.Background()) })

func dialStore(ctx context.Context) (*kv.Client, error) {
	if *shared {
		return sharedStore()
	}
	return kv.Dial(ctx)
}

func storeWriter(ctx context.Context, key string) (func() error, error) {
	c, err := dialStore(ctx)
	value := randomValue()
	return func() error {
		_, err := c.Put(ctx, key, value)
		return err
	}, err
}

func storeReader(ctx context.Context, key string) (func() error, error) {
	c, err := dialStore(ctx)
	value := randomValue()
	if err == nil {
		_, err = c.Put(ctx, key, value)
	}
	return func() error {
		if e, err := c.Get(ctx, key); !bytes.Equal(e.Value, value) {
			return cmp.Or(err, errors.New("wrong value"))
		}
		return nil
	}, err
}

func storeWatcher(ctx context.Context, key string) (func() error, error) {
	c, err := dialStore(ctx)
	if err != nil {
		return nil, err
	}
	value := randomValue()
	status, err := c.Status(ctx)
	next, _ := iter.Pull2(c.Watch(ctx, kv.Key(key), status.Revision))
	return func() error {
		revision, err := c.Put(ctx, key, value)
		if err != nil {
			return err
		}
		if e, err, _ := next(); e.Revision != revision {
			return cmp.Or(err, errors.New("wrong event"))
		}
		return nil
	}, err
}

func fillKeys(ctx context.Context) error {
	const scatter = 0x9e3779b97f4a7c15 // odd, so the keys are distinct
	value := randomValue()
	return inParallel(func(client int) error {
		c, err := dialStore(ctx)
		for i := client; i < *keyCount && err == nil; i += *clients {
			_, err = c.Put(ctx, fmt.Sprintf("%s%016x", *prefix, uint64(i)*scatter), value)
		}
		return err
	})
}

func listKeys(ctx context.Context) error {
	c, err := dialStore(ctx)
	if err != nil {
		return err
	}
	if entries, _, err := c.List(ctx, kv.Prefix(*prefix)); len(entries) != *keyCount {
		return cmp.Or(err, fmt.Errorf("got %d keys, want %d", len(entries), *keyCount))
	}
	return nil
}
