package election

import (
	"context"
	"iter"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
)

const pollInterval = 100 * time.Millisecond

// Leader describes a term to others. The zero value means that there is no leader.
type Leader struct {
	NodeID uint32 `json:"nodeid"`
	Value  string `json:"value"`
	// Token is a string in JSON, because it exceeds the integers that a double represents.
	Token uint64 `json:"token,string"`
}

// Leader returns the current leader, [ErrNoLeader] or [ErrUnavailable]. The leader of a failed node is reported until its lease
// has expired. Only a [Term] entitles a process to act as the leader.
func (e *Election) Leader(ctx context.Context) (leader Leader, err error) {
	err = e.watch(ctx, func(l Leader) bool {
		leader = l
		return false
	})
	if err == nil && leader == (Leader{}) {
		err = ErrNoLeader
	}
	return leader, e.failed(err)
}

// Observe yields the current leader and then each change, with the zero Leader while there is none. It polls the local node
// ten times a second, so it can miss a shorter term. The sequence ends with an error, such as [ErrUnavailable] or that of ctx.
func (e *Election) Observe(ctx context.Context) iter.Seq2[Leader, error] {
	return func(yield func(Leader, error) bool) {
		if err := e.watch(ctx, func(l Leader) bool { return yield(l, nil) }); err != nil {
			yield(Leader{}, e.failed(err))
		}
	}
}

// watch returns nil when changed returns false.
func (e *Election) watch(ctx context.Context, changed func(Leader) bool) error {
	// A new client is ordered like a change, so the first read includes all that was completed before.
	service, err := component.Dial(ctx, "openais_lck", component.Options{})
	if err != nil {
		return err
	}
	defer func() { _ = service.Close() }()
	for last := (*Leader)(nil); ; {
		table, err := service.Ask(ctx, []byte("prefix "+e.lockName()))
		if err != nil {
			return err
		}
		leader, err := findLeader(table, e.lockName())
		if err != nil || (last == nil || leader != *last) && !changed(leader) {
			return err
		}
		last = &leader
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// findLeader returns the latest announcement from the node that has the election's lock. The table is sorted by name, so that
// lock comes first. With an earlier release it also has all other names.
func findLeader(table []byte, lockName string) (leader Leader, err error) {
	var elected uint32
	in := pack.Read(table)
	for in.More() {
		rest, ours := strings.CutPrefix(string(in.Bytes()), lockName)
		digits, value, _ := strings.Cut(rest, "/")
		token, err := strconv.ParseUint(digits, 16, 64)
		for range in.Count() {
			switch node, exclusive, held := uint32(in.Uint()), in.Bool(), in.Bool(); {
			case !ours || !exclusive || !held:
			case rest == "":
				elected = node
			case err == nil && node == elected && token > leader.Token:
				leader = Leader{node, value, token}
			}
		}
	}
	return leader, in.Err()
}
