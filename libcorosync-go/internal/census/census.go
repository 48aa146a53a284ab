package census

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// timeout bounds each call. A live upgrade of the daemon loses the queries in progress.
const timeout = 3 * time.Second

func configuredKey(service string) string { return "service." + service + ".program" }
func loadedKey(service string) string     { return "runtime.components." + service + ".state" }

// Vacant returns the nodes of the current ring on which a service is neither configured nor loaded, and has no durable
// files in the daemon's state directory. A node that does not respond or cannot read its disk in time is not vacant. An
// earlier release cannot report its files, and a C daemon is always vacant.
//
// The error wraps [errors.ErrUnsupported] if the local daemon runs, but cannot query other nodes. Other errors are transient.
func Vacant(ctx context.Context, service string) ([]uint32, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	client, err := view.Dial(ctx, nil)
	if err != nil && lacksView(ctx) {
		return nil, fmt.Errorf("the daemon has no view service: %w", errors.ErrUnsupported)
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = client.Close() }()
	views, err := client.Ask(ctx, ipcmsg.CensusKey, configuredKey("*"), loadedKey("*"))
	if err != nil {
		return nil, err
	}
	return vacant(views, service), nil
}

// lacksView distinguishes a daemon without the view service from one that is busy, stopping or gone.
func lacksView(ctx context.Context) bool {
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return false
	}
	defer func() { _ = keys.Close() }()
	_, err = keys.Get(ctx, "runtime.services."+ipcmsg.IPCNameView+".service_id")
	return errors.Is(err, cserr.NotExist)
}

func vacant(views []view.View, service string) (nodes []uint32) {
	if len(views) == 0 {
		return nil
	}
	silent := slices.Clone(views[0].Members) // those that are not expected to respond
	for i := range views {
		v := &views[i]
		if v.Alone || v.Ring != views[0].Ring { // the ring is stalled or changing
			return nil
		}
		c := censusOf(v)
		silent = slices.DeleteFunc(silent, func(id uint32) bool { return id == v.Node || !slices.Contains(c.Legacy, id) })
		_, configured := v.Keys[configuredKey(service)]
		_, loaded := v.Keys[loadedKey(service)]
		if !configured && !loaded && !c.Unreadable && !slices.Contains(c.Stored, strings.ReplaceAll(service, "/", "%2F")) {
			nodes = append(nodes, v.Node)
		}
	}
	nodes = append(nodes, silent...)
	slices.Sort(nodes)
	return nodes
}

func censusOf(v *view.View) (c ipcmsg.Census) {
	text, ok := v.Keys[ipcmsg.CensusKey]
	switch {
	case v.Cut || ok && json.Unmarshal([]byte(text), &c) != nil:
		return ipcmsg.Census{Unreadable: true}
	case !ok: // an earlier release
		return ipcmsg.Census{Legacy: v.Members}
	}
	return c
}

// Unloading reports whether the daemon has sent SIGTERM to unload a service. It is false for a shutdown, for a
// replacement, and if the reason is unknown.
func Unloading(ctx context.Context, keys *cmap.Client, service string) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	value, _ := cmap.Get[string](ctx, keys, "runtime.components."+service+".unloading")
	return value == "yes"
}
