//go:build system

package witness

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
	"github.com/corosync-go/corosync/tests/netns"
)

// clientCommand makes the test binary a client on a node. A role and the cluster's directory follow it.
const clientCommand = "client"

const (
	// ownerFile, while it exists, names the only node whose job keeps the lock.
	ownerFile = "/owner"
	beat      = 100 * time.Millisecond
)

func TestMain(m *testing.M) {
	var err error
	switch {
	case os.Args[0] == lab.AgentPath:
		err = lab.FenceAgent(os.Stdin, os.Stdout)
	case len(os.Args) == 4 && os.Args[1] == clientCommand:
		err = runClient(os.Args[2], os.Args[3])
	default:
		netns.Main(m)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runClient(role, dir string) error {
	host, _ := os.Hostname()
	node, err := strconv.Atoi(strings.TrimPrefix(host, "n"))
	if err != nil {
		return err
	}
	ctx, note := context.Background(), func(e entry) { e.Node, e.Kind = node, role; record(dir, e) }
	switch role {
	case resource:
		for run := uint64(now()); ; time.Sleep(beat) {
			note(entry{ID: run})
		}
	case job:
		token, err := strconv.ParseUint(os.Getenv("COROSYNC_LOCK_TOKEN"), 10, 64)
		for ; err == nil; time.Sleep(beat) {
			note(entry{ID: token})
			if owner, _ := os.ReadFile(dir + ownerFile); len(owner) > 0 && string(owner) != host {
				break
			}
		}
		return err
	case write:
		return writeKeys(ctx, note)
	case view:
		return trackQuorum(ctx, note)
	}
	return listKeys(ctx)
}

func trackQuorum(ctx context.Context, note func(entry)) error {
	client, err := quorum.Dial(ctx, quorum.Options{Callbacks: quorum.Callbacks{Notify: func(quorate bool, _ uint64, members []uint32) {
		e := entry{Quorate: quorate}
		for _, id := range members {
			e.Members = append(e.Members, int(id))
		}
		note(e)
	}}})
	if err != nil {
		return err
	}
	defer note(entry{})
	if err := client.TrackStart(ctx, quorum.TrackChanges); err != nil {
		return err
	}
	return client.Run(ctx)
}

func writeKeys(ctx context.Context, note func(entry)) error {
	client, err := kv.Dial(ctx)
	for ; err == nil; time.Sleep(time.Second) {
		key := uint64(now())
		attempt, cancel := context.WithTimeout(ctx, 5*time.Second)
		if _, failed := client.Put(attempt, fmt.Sprint(key), nil); failed == nil {
			note(entry{ID: key})
		}
		cancel()
	}
	return err
}

func listKeys(ctx context.Context) error {
	client, err := kv.Dial(ctx)
	if err != nil {
		return err
	}
	entries, _, err := client.List(ctx, kv.Prefix(""))
	for _, e := range entries {
		fmt.Println(e.Key)
	}
	return err
}
