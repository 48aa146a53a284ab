package ctl

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

const (
	componentStats = "stats.components."
	// transferPatience is how long join waits for a service that receives nothing.
	transferPatience = 20 * time.Second
	// transferInterval spaces the progress lines where there is no terminal.
	transferInterval = 5 * time.Second
)

// transfer is a service that has no complete copy on this node yet.
type transfer struct {
	service         string
	received, total int64
}

// followTransfer shows how the replicated services receive their state. The node has joined, so nothing here is an error.
func (j *joiner) followTransfer(ctx context.Context) {
	client, err := view.Dial(ctx, nil)
	if err != nil {
		return
	}
	defer func() { _ = client.Close() }()
	bar := j.newProgress(ctx, "", nil, 0)
	var last, all []transfer
	advanced, noted := time.Now(), time.Now().Add(time.Second-transferInterval)
	complete := false
	host.Await(ctx, maxLifetime, func() bool {
		open, err := incomplete(ctx, client, j.entry.ID)
		if complete = err == nil && len(open) == 0; len(open) > 0 {
			if len(last) != len(open) || open[0].received != last[0].received {
				advanced = time.Now()
			}
			if last = open; all == nil {
				all = open
			}
			bar.activity, bar.done, bar.total = "Receiving the state of "+printable(open[0].service), open[0].received, open[0].total
			if bar.draw(bar.line()); bar.width == 0 && time.Since(noted) > transferInterval {
				noted = time.Now()
				j.note("%s", bar.line())
			}
		}
		return complete || time.Since(advanced) > transferPatience
	})
	switch bar.clear(); {
	case complete && all != nil:
		j.note("This node has the state of all services.")
	case !complete && last != nil:
		j.note("This node has no complete copy of %s yet; 'corosyncctl status' shows the service.", last[0].service)
	}
}

// incomplete returns the transfers of a node, the furthest first.
func incomplete(ctx context.Context, client *view.Client, node uint32) (list []transfer, err error) {
	ctx, cancel := context.WithTimeout(ctx, minResponseTimeout)
	defer cancel()
	views, err := client.Ask(ctx, componentStats+"*")
	own := slices.IndexFunc(views, func(v view.View) bool { return v.Node == node })
	if own < 0 {
		return nil, fmt.Errorf("no statistics of this node: %w", err)
	}
	for _, key := range slices.Sorted(maps.Keys(views[own].Keys)) {
		prefix, isState := strings.CutSuffix(key, ".state")
		stat := func(i int, name string) string { return views[i].Keys[prefix+"."+name] }
		if state := stat(own, "state"); !isState || !slices.Contains([]string{"starting", "crashed", "failed"}, state) && stat(own, "complete") != "0" {
			continue
		}
		t := transfer{service: strings.TrimPrefix(prefix, componentStats)}
		t.received, _ = strconv.ParseInt(stat(own, "received"), 10, 64) // 0 before the first report
		for i := range views {
			size, _ := strconv.ParseInt(stat(i, "bytes"), 10, 64)
			t.total = max(t.total, size)
		}
		list = append(list, t)
	}
	slices.SortStableFunc(list, func(a, b transfer) int { return int(min(max(b.received-a.received, -1), 1)) })
	return list, nil
}
