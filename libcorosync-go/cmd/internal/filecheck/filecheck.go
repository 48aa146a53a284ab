package filecheck

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

const (
	// KeyRequested exists on the nodes that support the check. They also vote on a new key.
	KeyRequested = "stats.daemon.checks_requested"
	keyServed    = "stats.daemon.checks_served"
	keyCommand   = "runtime.replace.check_config"
	prefixResult = "config.check_"

	pollInterval   = 20 * time.Millisecond
	repeatInterval = time.Second
)

// Result is the outcome on one node.
type Result struct {
	// Done is false if the node has not finished in time.
	Done bool
	// Obstacles are the reasons why it could not start or rejoin. Notes are other consequences of a restart.
	Obstacles, Notes []string
	// Refusal is the reason why it would refuse a reload.
	Refusal string
	// Crypto is the fingerprint of the encryption settings on its disk, if they are not those in use.
	Crypto string
}

// Run waits for the results of the given nodes until ctx ends. It omits the nodes that do not support the check,
// and all of them if the local daemon does not.
func Run(ctx context.Context, cluster *view.Client, nodes []uint32) (map[uint32]Result, error) {
	if ok, err := supported(ctx); !ok {
		return nil, err
	}
	views, err := cluster.Ask(ctx, KeyRequested)
	if err != nil {
		return nil, err
	}
	c := check{before: map[uint32]uint64{}, results: map[uint32]Result{}}
	for _, v := range views {
		if count, err := strconv.ParseUint(v.Keys[KeyRequested], 10, 64); err == nil && slices.Contains(nodes, v.Node) {
			c.before[v.Node], c.results[v.Node] = count, Result{}
		}
	}
	if err := c.await(ctx, cluster); err != nil && ctx.Err() == nil {
		return nil, err
	}
	return c.results, nil
}

func supported(ctx context.Context) (bool, error) {
	stats, err := cmap.Dial(ctx, cmap.Options{Map: cmap.Stats})
	if err != nil {
		return false, err
	}
	defer func() { _ = stats.Close() }()
	_, err = cmap.Get[uint64](ctx, stats, KeyRequested)
	return err == nil, ctx.Err()
}

type check struct {
	// before has the nodes without a result, and the number of requests that they had received earlier.
	before  map[uint32]uint64
	results map[uint32]Result
}

func (c *check) await(ctx context.Context, cluster *view.Client) error {
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return err
	}
	defer func() { _ = keys.Close() }()
	var sent time.Time
	for len(c.before) > 0 {
		if time.Since(sent) > repeatInterval { // a full queue or a membership change can lose the request
			if err := cmap.Set(ctx, keys, keyCommand, "cluster"); err != nil {
				return err
			}
			sent = time.Now()
		}
		if err := call.Pause(ctx, pollInterval); err != nil {
			return err
		}
		views, err := cluster.Ask(ctx, keyServed, prefixResult+"*")
		if err != nil {
			return err
		}
		for _, v := range views {
			c.take(v.Node, v.Keys)
		}
	}
	return nil
}

func (c *check) take(node uint32, keys map[string]string) {
	served, _ := strconv.ParseUint(keys[keyServed], 10, 64)
	if before, waiting := c.before[node]; !waiting || served <= before {
		return
	}
	delete(c.before, node)
	c.results[node] = Result{
		Done: true, Obstacles: Lines(keys[prefixResult+"obstacles"]), Notes: Lines(keys[prefixResult+"notes"]),
		Refusal: keys[prefixResult+"refusal"], Crypto: keys[prefixResult+"crypto"],
	}
}

// Lines splits a value that has one message on each line.
func Lines(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == '\n' })
}
