package qdevice

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
)

var configuredNode = regexp.MustCompile(`Node ID = (\d+)`)

// missedNodelist reports whether corosync-qdevice keeps another nodelist than the daemon. It reads the list before it tracks
// it, so it misses a change during its start, as when a node catches up. The witness then votes for nobody.
func missedNodelist(ctx context.Context, h host.Helper) bool {
	return !host.Await(ctx, probeTimeout, func() bool {
		status, err := h.Status(ctx)
		if err != nil {
			return true
		}
		var known []string
		for _, m := range configuredNode.FindAllStringSubmatch(status, -1) {
			known = append(known, m[1])
		}
		slices.Sort(known)
		listed, err := listedNodes(ctx) // each time, because a transaction may be under way
		return err != nil || len(listed) == 0 || slices.Equal(known, listed)
	})
}

// listedNodes returns the sorted IDs of the daemon's nodelist.
func listedNodes(ctx context.Context) (ids []string, err error) {
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return nil, err
	}
	defer func() { _ = keys.Close() }()
	for entry, err := range keys.All(ctx, "nodelist.node.") {
		if err != nil {
			return nil, err
		}
		if !strings.HasSuffix(entry.Key, ".nodeid") {
			continue
		}
		id, err := cmap.Get[uint32](ctx, keys, entry.Key)
		if err != nil {
			return nil, err
		}
		ids = append(ids, fmt.Sprint(id))
	}
	slices.Sort(ids)
	return ids, nil
}
