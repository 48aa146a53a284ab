package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"
)

var (
	clients  = flag.Int("clients", 1, "number of concurrent clients")
	size     = flag.Int("bytes", 256, "size of a value")
	length   = flag.Duration("time", 2*time.Second, "duration of the measurement")
	prefix   = flag.String("prefix", "k", "prefix of the clients' keys; it also selects the checkpoint to fill or verify")
	sections = flag.Int("sections", 100, "number of sections to fill or verify")
	endpoint = flag.String("endpoint", "", "URL of the etcd member")
	shared   = flag.Bool("shared", false, "all etcd or kv clients share one connection")
)

func main() {
	flag.Parse()
	if err := run(context.Background(), flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "svcload:", err)
		os.Exit(1)
	}
}

// loads are the modes that measure a rate.
var loads = map[string]dialer{
	"ckpt": checkpointWriter, "kv": kvWriter, "lock": locker, "contend": contender,
	"etcd": etcdWriter, "etcd-get": etcdReader, "etcd-contend": etcdContender, "etcd-watch": etcdWatcher,
}

// tasks are the other modes.
var tasks = map[string]func(context.Context) error{
	"leader": func(context.Context) error { return reportLeader() },
	"fill":   func(ctx context.Context) error { return forEachSection(ctx, fillSection) },
	"verify": func(ctx context.Context) error { return forEachSection(ctx, verifySection) },
	"stalls": stalls,
}

func run(ctx context.Context, mode string) error {
	if dial := loads[mode]; dial != nil {
		return throughput(ctx, dial)
	}
	if task := tasks[mode]; task != nil {
		return task(ctx)
	}
	return fmt.Errorf("usage: svcload [flags] MODE, one of %v or %v", slices.Sorted(maps.Keys(loads)), slices.Sorted(maps.Keys(tasks)))
}

// inParallel calls f once for each client, and returns the first error.
func inParallel(f func(client int) error) error {
	results := make(chan error, *clients)
	for i := range *clients {
		go func() { results <- f(i) }()
	}
	for range *clients {
		if err := <-results; err != nil {
			return err
		}
	}
	return nil
}
