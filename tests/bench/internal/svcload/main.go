package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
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

func run(ctx context.Context, mode string) error {
	switch mode {
	case "ckpt":
		return throughput(ctx, checkpointWriter)
	case "kv":
		return throughput(ctx, kvWriter)
	case "lock":
		return throughput(ctx, locker)
	case "etcd":
		return throughput(ctx, etcdWriter)
	case "leader":
		return reportLeader()
	case "fill":
		return forEachSection(ctx, fillSection)
	case "verify":
		return forEachSection(ctx, verifySection)
	case "stalls":
		return stalls(ctx)
	}
	return errors.New("usage: svcload [flags] ckpt | kv | lock | etcd | leader | fill | verify | stalls")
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
